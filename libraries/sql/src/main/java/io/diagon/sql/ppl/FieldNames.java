package io.diagon.sql.ppl;

import io.diagon.index.Wildcards;
import io.diagon.sql.plan.Relation.Column;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds columns by names and by patterns with stars. */
final class FieldNames {
    private FieldNames() {}

    static int position(Pipe pipe, Expr.Name name) {
        return pipe.planner().scope().position(name);
    }

    /** Empty for a field at the top. */
    static String parent(Column column) {
        return column.name().substring(0, Math.max(0, column.name().lastIndexOf('.')));
    }

    static boolean isMultiField(Pipe pipe, Column column) {
        int parent = pipe.find(parent(column));
        return parent >= 0 && RelTypes.typeOf(pipe.reference(parent)) != Type.STRUCT;
    }

    /**
     * Replaces each pattern by the fields that match it. A single star stands for those of a response, and other
     * patterns also find members of objects.
     */
    static List<Expr.Name> expand(Pipe pipe, List<Expr.Name> names) {
        Map<String, Expr.Name> found = new LinkedHashMap<>();
        for (Expr.Name name : names) {
            String pattern = name.toString();
            if (!Wildcards.isPattern(pattern) || pipe.find(pattern) >= 0) {
                found.putIfAbsent(pattern, name);
                continue;
            }
            for (Column column : pipe.columns()) {
                pipe.query().execution.step();
                if (!found.containsKey(column.name())
                        && Wildcards.matches(pattern, column.name())
                        && (column.isInStar()
                                || (!pattern.equals("*")
                                        && !parent(column).isEmpty()
                                        && !isMultiField(pipe, column)))) {
                    found.put(column.name(), new Expr.Name(List.of(column.name()), name.offset()));
                }
            }
        }
        return List.copyOf(found.values());
    }

    /** The parts between the stars of a pattern. A backslash escapes a star. */
    static List<String> parts(String pattern) {
        return Stream.of(pattern.split("(?<!\\\\)\\*", -1))
                .map(part -> part.replace("\\*", "*"))
                .toList();
    }

    /** A regular expression for a whole text, with a group for each star. */
    static String toRegex(String pattern) {
        return parts(pattern).stream().map(Pattern::quote).collect(Collectors.joining("(.*?)", "(?s)\\A", "\\z"));
    }

    /** A replacement for {@link #toRegex}: each star stands for the text of the same star in the pattern. */
    static String toReplacement(Pipe pipe, String pattern, String target) {
        List<String> parts = parts(target);
        if (parts.size() > 1 && parts.size() != parts(pattern).size()) {
            throw pipe.query().invalid("both patterns must have the same number of stars");
        }
        return IntStream.range(0, parts.size())
                .mapToObj(i -> (i == 0 ? "" : "$" + i) + Matcher.quoteReplacement(parts.get(i)))
                .collect(Collectors.joining());
    }
}
