package io.diagon.sql.ppl;

import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.settings.QuerySettings;
import io.diagon.sql.function.Patterns;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.plan.Expressions;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.run.Execution;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;
import org.opensearch.grok.Grok;
import org.opensearch.grok.GrokCaptureConfig;

/** The commands that read fields out of a text, or change it. */
final class TextCommands {
    private TextCommands() {}

    /** Returns the regular expression, or fails with the place of the command. */
    static String regex(Pipe pipe, String regex) {
        pipe.tokens().text.located(pipe.query().offset(), () -> Patterns.matcher(regex, ""));
        return regex;
    }

    private static List<Named> groups(Pipe pipe, String regex, IntFunction<Expr> value) {
        Map<String, Integer> groups = Patterns.matcher(regex(pipe, regex), "").namedGroups();
        if (groups.isEmpty()) {
            throw pipe.query().invalid("the regular expression needs a named group, such as [(?<name>.+)]");
        }
        return groups.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(group -> new Named(group.getKey(), value.apply(group.getValue())))
                .toList();
    }

    static Pipe parse(Pipe pipe) {
        Expr field = pipe.words().field();
        String regex = pipe.words().string();
        return pipe.set(groups(
                pipe, regex, group -> pipe.call("ifnull", pipe.call("group of whole", field, regex, group), "")));
    }

    static Pipe rex(Pipe pipe) {
        Options options = pipe.words().options("field", "mode", "max_match", "offset_field");
        String regex = pipe.words().string();
        Expr.Name field = options.read().field("field", "");
        if (options.choice("mode", List.of("extract", "sed")).equals("sed")) {
            if (options.has("max_match") || options.has("offset_field")) {
                throw pipe.query().invalid("[mode=sed] has neither [max_match] nor [offset_field]");
            }
            return pipe.set(field.toString(), sed(pipe, field, regex));
        }
        int matches = options.count("max_match", 1);
        List<Named> fields = new ArrayList<>(groups(
                pipe,
                regex,
                group -> matches == 1
                        ? pipe.call("first group", field, regex, group)
                        : pipe.call(
                                "all groups",
                                field,
                                regex,
                                group,
                                matches == 0 ? pipe.setting(QuerySettings.REX_MATCHES) : matches)));
        if (options.has("offset_field")) {
            fields.add(new Named(options.text("offset_field", ""), pipe.call("offsets of groups", field, regex)));
        }
        return pipe.set(fields);
    }

    private static Expr sed(Pipe pipe, Expr field, String script) {
        String[] parts = script.split("(?<!\\\\)/", 5);
        if (parts.length == 4 && parts[0].equals("y") && parts[3].isEmpty()) {
            return pipe.call("translate", field, parts[1].replace("\\/", "/"), parts[2].replace("\\/", "/"));
        }
        if (parts.length != 4 || !parts[0].equals("s") || !parts[3].matches("i?(g|\\d{0,9})i?")) {
            throw pipe.query().invalid("expected [s/pattern/replacement/flags] or [y/characters/characters/]");
        }
        String occurrence = parts[3].replace("i", "").replace('g', '0');
        return pipe.call(
                "regexp_replace",
                field,
                regex(pipe, (parts[3].contains("i") ? "(?i)" : "") + parts[1]),
                parts[2],
                occurrence.isEmpty() ? 1 : Integer.parseInt(occurrence));
    }

    /** A pattern without a name makes a field with the name of the pattern. */
    static Pipe grok(Pipe pipe) {
        Projection result = new Projection(pipe);
        RexNode text = result.planner.plan(pipe.words().field());
        String pattern = pipe.words().string().replaceAll("%\\{(\\w++)}", "%{$1:$1}");
        Execution execution = pipe.query().execution;
        Grok grok = io.diagon.ingest.processors.Patterns.compile(
                pattern, execution.cluster()::isCancelled, pipe.query()::invalid);
        for (String name : grok.captureConfig().stream()
                .map(GrokCaptureConfig::name)
                .distinct()
                .sorted(Comparator.<String>comparingInt(each -> pattern.indexOf(":" + each + "}"))
                        .thenComparing(Comparator.naturalOrder()))
                .toList()) {
            Scalar capture = Scalar.internal(
                    "grok" + List.of(pattern, name),
                    Type.KEYWORD,
                    call -> capture(grok, call.text(0), name, execution));
            result.set(
                    name,
                    Expressions.call("ifnull", capture.of(List.of(text)), Expressions.literal("")),
                    Type.KEYWORD.toString());
        }
        return result.build();
    }

    private static @Nullable Object capture(Grok grok, String text, String name, Execution execution) {
        try {
            Map<String, Object> captures = grok.captures(text);
            return captures == null ? null : captures.get(name);
        } catch (RuntimeException failure) {
            execution.step(); // a cancellation has its own error
            throw SearchException.invalid("[grok] has failed: " + failure.getMessage());
        }
    }

    static Pipe spath(Pipe pipe) {
        Options options = pipe.words().options("input", "output", "path");
        String path = options.has("path") || pipe.words().isAtEnd()
                ? options.text("path", "")
                : pipe.words().word("a path");
        Expr.Name input = options.read().field("input", "");
        return path.isEmpty()
                ? pipe.set(options.text("output", input.toString()), pipe.call("json_extract_all", input))
                : pipe.set(options.text("output", path), pipe.call("json_extract", input, path));
    }

    /** A pattern with a star matches the whole value, and any other one each occurrence. */
    static Pipe replace(Pipe pipe) {
        List<UnaryOperator<Expr>> steps = pipe.tokens()
                .nested(() -> pipe.tokens().list(() -> {
                    pipe.tokens().descend();
                    String pattern = pipe.words().string();
                    pipe.tokens().expect("with");
                    String target = pipe.words().string();
                    boolean hasStar = Wildcards.isPattern(pattern);
                    String regex = regex(
                            pipe, hasStar || pattern.isEmpty() ? FieldNames.toRegex(pattern) : Pattern.quote(pattern));
                    String replacement = hasStar
                            ? FieldNames.toReplacement(pipe, pattern, target)
                            : Matcher.quoteReplacement(target);
                    return value -> pipe.call("regexp_replace", value, regex, replacement);
                }));
        pipe.tokens().expect("in");
        Projection result = new Projection(pipe);
        for (Expr.Name field : pipe.words().someFields()) {
            Expr value = field;
            for (UnaryOperator<Expr> step : steps) {
                value = step.apply(value);
            }
            result.set(field.toString(), value);
        }
        return result.build();
    }
}
