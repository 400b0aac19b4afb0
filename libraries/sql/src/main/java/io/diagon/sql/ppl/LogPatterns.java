package io.diagon.sql.ppl;

import io.diagon.settings.QuerySettings;
import io.diagon.sql.function.Patterns;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.plan.Relation;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.calcite.rex.RexNode;

/** The command {@code patterns}. It replaces the variable parts of log messages by {@code <*>}. */
final class LogPatterns {
    private static final Pattern VARIABLE = Pattern.compile("<\\*(?:[A-Z]++\\*)?>");
    private static final Scalar NUMBERED = Scalar.internal("numbered pattern", Type.KEYWORD, call -> {
        int[] number = {0};
        return VARIABLE.matcher(call.text(0)).replaceAll(_ -> "<token" + ++number[0] + ">");
    });
    private static final Scalar TOKENS = new Scalar(
            "tokens of pattern",
            2,
            2,
            _ -> Type.STRUCT,
            false,
            true,
            call -> tokens(call.text(0), Values.each(call.get(1)).toList()));

    private LogPatterns() {}

    /** {@code buffer_limit} is a hint: {@code brain} counts the words of all rows. */
    static Pipe plan(Pipe input) {
        Expr message =
                input.call("ifnull", input.call("to keyword", input.words().field()), "");
        List<Named> results = new ArrayList<>(Aggregates.keys(input));
        Options options = input.words()
                .options(
                        "method",
                        "mode",
                        "max_sample_count",
                        "buffer_limit",
                        "show_numbered_token",
                        "new_field",
                        "pattern",
                        "variable_count_threshold",
                        "frequency_threshold_percentage");
        String name = options.field("new_field", "patterns_field").toString();
        Pipe pipe = input.append(message);
        Expr samples = pipe.last();
        pipe = options.choice("method", List.of("simple_pattern", "brain"), pipe.setting(QuerySettings.PATTERN_METHOD))
                        .equals("brain")
                ? brain(pipe, name, results, options)
                : pipe.set(
                        name,
                        pipe.call(
                                "regexp_replace",
                                samples,
                                TextCommands.regex(pipe, options.text("pattern", "[a-zA-Z0-9]+")),
                                "<*>"));
        if (options.choice("mode", List.of("label", "aggregation"), pipe.setting(QuerySettings.PATTERN_MODE))
                .equals("aggregation")) {
            results.addAll(List.of(
                    new Named(name, pipe.at(pipe.find(name))),
                    new Named("pattern_count", pipe.call("count")),
                    new Named(
                            "sample_logs",
                            pipe.call(
                                    "take",
                                    samples,
                                    options.count("max_sample_count", pipe.setting(QuerySettings.PATTERN_SAMPLES))))));
            pipe = pipe.group(results);
            samples = pipe.last();
        }
        RexNode pattern = pipe.reference(pipe.find(name));
        return options.flag("show_numbered_token", pipe.setting(QuerySettings.PATTERN_NUMBERS))
                ? new Projection(pipe)
                        .set(name, NUMBERED.of(List.of(pattern)), "keyword")
                        .set("tokens", TOKENS.of(List.of(pattern, pipe.planner().plan(samples))), "struct")
                        .build()
                : pipe;
    }

    private static Pipe brain(Pipe pipe, String name, List<Named> keys, Options options) {
        Brain brain = new Brain(
                options.count("variable_count_threshold", 5),
                options.get("frequency_threshold_percentage", "0.3", Values::toDouble));
        Expr group = pipe.call("json_array", keys.stream().map(Named::value).toArray());
        List<RexNode> arguments = pipe.planner().plan(List.of(group, pipe.last()));
        Pipe messages = pipe.with(
                Relation.project(pipe.node(), arguments, Set.of()),
                List.of(Pipe.column("group", ""), Pipe.column("message", "")));
        pipe.query()
                .read(
                        messages,
                        row -> brain.add(
                                Values.toText(row[0]),
                                Values.toText(row[1]),
                                pipe.query().execution.memory()));
        brain.finish(pipe.query().execution);
        Scalar function = Scalar.internal(
                "brain " + pipe.query().steps(), Type.KEYWORD, call -> brain.pattern(call.text(0), call.text(1)));
        return new Projection(pipe).set(name, function.of(arguments), "keyword").build();
    }

    /** The texts of the messages between the constant parts of their pattern. */
    private static Map<String, List<String>> tokens(String pattern, List<?> messages) {
        String[] constants = VARIABLE.split(pattern, -1);
        Map<String, List<String>> tokens = new HashMap<>();
        for (Object each : messages) {
            String message = Values.toText(each);
            int start = constants[0].length();
            for (int i = 1; i < constants.length; i++) {
                int end = i == constants.length - 1
                        ? message.length() - constants[i].length()
                        : Patterns.indexOf(message, constants[i], start + 1);
                if (end < start) {
                    break;
                }
                tokens.computeIfAbsent("<token" + i + ">", _ -> new ArrayList<>())
                        .add(message.substring(start, end));
                start = end + constants[i].length();
            }
        }
        return tokens;
    }
}
