package io.diagon.script.shard;

import io.diagon.block.BlockColumn;
import io.diagon.block.DocumentBlock;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.ColumnValues;
import io.diagon.script.runtime.Variables;
import io.diagon.script.sandbox.Sandbox;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Painless script that is one arithmetic expression. It runs as another Painless script: a loop over arrays with the
 * types that its fields and parameters have. That needs no boxes, lookups or dynamic calls, and arithmetic promotes
 * static and dynamic types alike. A formula has no effects, so the script itself repeats a block that fails.
 */
final class Formula {
    private static final int MAX_LENGTH = 1000;
    /**
     * The parser looks ahead to the end of each parenthesis, and keeps up to 10 KB for each token that it passes. So a
     * token counts once, and once more for each open parenthesis. A distance on a sphere has about 300.
     */
    private static final int MAX_LOOKAHEAD = 600;

    /** The pattern of {@code doc['field']} and {@code doc.name}. The member {@code empty} of a map is not a key. */
    static final String FIELD =
            "doc (?: \\[(?<quote>['\"]) (?<field>[\\w.@-]+) \\k<quote>] | \\.(?!empty\\b)(?<name>\\w+) )";

    /** Lacks {@code ?:}, which promotes only static types, and chains of signs, which are the most costly to parse. */
    private static final Pattern TOKEN =
            Pattern.compile("\\G\\s*+(?!(?:[-+!]\\s*){3})(?:" + FIELD + """
              \\.(?<member>value|lat|lon)\\b
        | params \\.(?!empty\\b)(?<parameter>\\w+)
        | (?<score>_score\\b)
        | (?<condition> [<>=!]= | [<>](?![<>]) | ! | && | \\|\\| )
        | Math\\.\\w+ | \\d+(?:\\.\\d+)?(?:[eE]-?\\d+)?[LlDd]?\\b | \\+(?!\\+) | -(?!-) | /(?![/*]) | [*%(),]
        )""", Pattern.COMMENTS);

    private static final Pattern AROUND_EXPRESSION = Pattern.compile("^return\\b|;$");

    /** Gives a number, or an array with one for each document; null if there is none. */
    private interface Input {
        @Nullable
        Object of(DocumentBlock block);
    }

    private final Scripts scripts;
    private final String expression;
    private final List<Input> inputs;
    private final Variables variables = new Variables();
    private @Nullable Supplier<@Nullable Object> loop;

    private Formula(Scripts scripts, String expression, List<Input> inputs) {
        this.scripts = scripts;
        this.expression = expression;
        this.inputs = inputs;
    }

    /** Takes an inline script that compiles. Returns null if it is no formula. */
    static @Nullable Formula of(Scripts scripts, Script script, Map<String, @Nullable Object> params) {
        if (!script.getLang().equals("painless")
                || !script.getField().isEmpty()
                || DocumentScript.WITH_ARGUMENTS.contains(script.getContext())
                || script.getSource().length() > MAX_LENGTH) {
            return null;
        }
        boolean isFilter = script.getContext() == Script.Context.FILTER;
        String source = AROUND_EXPRESSION
                .matcher(script.getSource().strip())
                .replaceAll("")
                .strip();
        StringBuilder expression = new StringBuilder("(");
        List<Input> inputs = new ArrayList<>();
        Matcher token = TOKEN.matcher(source);
        int depth = 0;
        int lookahead = 0;
        for (int at = 0; at < source.length(); at = token.end()) {
            lookahead += 1 + depth;
            if (lookahead > MAX_LOOKAHEAD || !token.find() || (token.group("condition") != null && !isFilter)) {
                return null;
            }
            depth = Math.max(
                    0, depth + (token.group().endsWith("(") ? 1 : token.group().endsWith(")") ? -1 : 0));
            String variable = " v" + inputs.size();
            String member = token.group("member");
            String parameter = token.group("parameter");
            if (member != null) {
                String field = Objects.requireNonNullElse(token.group("field"), token.group("name"));
                inputs.add(block -> firstValues(block, field, member));
                expression.append(variable).append("[i]");
            } else if (token.group("score") != null) {
                inputs.add(Formula::scores);
                expression.append(variable).append("[i]");
            } else if (parameter != null) {
                Object value = params.get(parameter);
                inputs.add(_ ->
                        value instanceof Integer || value instanceof Long || value instanceof Double ? value : null);
                expression.append(variable);
            } else {
                expression.append(token.group());
            }
        }
        return new Formula(scripts, expression + (isFilter ? ") ? 1 : 0" : ")"), inputs);
    }

    /** Writes the result of each document. Returns false if an input is missing or no number, or if the loop fails. */
    boolean tryRun(DocumentBlock block, double[] results) {
        Sandbox.checkDeadline();
        try {
            List<Object> values = new ArrayList<>();
            for (Input input : inputs) {
                Object value = input.of(block);
                if (value == null) {
                    return false;
                }
                values.add(value);
            }
            if (loop == null) {
                loop = compile(values);
            }
            variables.params = Map.of("inputs", values, "results", results, "size", block.size());
            var _ = loop.get();
            return true;
        } catch (SearchException failed) {
            return false;
        } finally {
            variables.params = Map.of();
        }
    }

    private Supplier<@Nullable Object> compile(List<Object> values) {
        StringBuilder source = new StringBuilder(
                "List inputs = params.inputs; double[] results = params.results; int size = params.size;");
        for (int i = 0; i < values.size(); i++) {
            String type =
                    switch (values.get(i)) {
                        case Integer _ -> "int";
                        case Long _ -> "long";
                        case Double _ -> "double";
                        case Object array -> array.getClass().getSimpleName();
                    };
            source.append(type + " v" + i + " = inputs.get(" + i + ");");
        }
        source.append("for (int i = 0; i < size; ++i) { results[i] = " + expression + "; }");
        return scripts.compile(Script.newBuilder()
                        .setLang("painless")
                        .setSource(source.toString())
                        .build())
                .bind(variables);
    }

    private static double[] scores(DocumentBlock block) {
        double[] scores = new double[block.size()];
        Arrays.setAll(scores, block::score);
        return scores;
    }

    private static @Nullable Object firstValues(DocumentBlock block, String field, String member) {
        BlockColumn column = block.column(field);
        if (column == null) {
            return null;
        }
        boolean isValue = member.equals("value");
        boolean isLong = column.kind() == ValueFormat.Kind.LONG;
        boolean isDouble = column.kind() == ValueFormat.Kind.DOUBLE
                && (column.isDense() || !block.type(field).endsWith("[]"));
        long[] bits = (isValue ? isLong || isDouble : column.kind() == ValueFormat.Kind.GEO_POINT)
                ? column.firstBits()
                : null;
        if (bits == null || isLong) {
            return bits;
        }
        boolean isLatitude = member.equals("lat");
        double[] values = new double[bits.length];
        for (int i = 0; i < bits.length; i++) {
            values[i] = isValue
                    ? Double.longBitsToDouble(bits[i])
                    : isLatitude ? ColumnValues.latitude(bits[i]) : ColumnValues.longitude(bits[i]);
        }
        return values;
    }
}
