package io.diagon.sql.ppl;

import io.diagon.sql.function.Patterns;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Token;
import io.diagon.sql.value.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The command {@code foreach}. It reads its {@code eval} once for each field, or folds an array with it. */
final class Foreach {
    private static final Pattern PLACEHOLDER = Pattern.compile("<<(\\w++)>>");

    private Foreach() {}

    static Pipe plan(Pipe input) {
        Options options = input.words().options("mode", "fieldstr", "matchstr", "itemstr", "iterstr");
        String mode = options.choice("mode", List.of("multifield", "multivalue", "json_array", "auto_collections"));
        if (!mode.equals("multifield")
                || (input.tokens().peek().is("json_array")
                        && input.tokens().peek(1).is("("))) {
            return fold(input, options, mode);
        }
        List<Expr.Name> patterns = input.words().someFields();
        options.read();
        int body = input.tokens().skipBrackets();
        Pipe pipe = input;
        for (Expr.Name field : FieldNames.expand(input, patterns)) {
            Matcher match = patterns.stream()
                    .map(pattern -> Patterns.matcher(FieldNames.toRegex(pattern.toString()), field.toString()))
                    .filter(Matcher::matches)
                    .findFirst()
                    .orElseThrow(() -> input.planner().scope().unknown(field));
            Map<String, String> texts = new HashMap<>(Map.of(
                    name(options, "matchstr", "MATCHSTR"),
                    IntStream.rangeClosed(1, match.groupCount())
                            .mapToObj(match::group)
                            .collect(Collectors.joining())));
            IntStream.rangeClosed(1, match.groupCount()).forEach(i -> texts.put("MATCHSEG" + i, match.group(i)));
            String own = name(options, "fieldstr", "FIELD");
            texts.put(own, field.toString());
            pipe = FieldCommands.assign(pipe, assignments(input, body, token -> fill(input, token, texts, own)));
        }
        return pipe;
    }

    private static String name(Options options, String option, String otherwise) {
        return options.text(option, otherwise).replaceAll("<<|>>", "");
    }

    /** A placeholder that stands alone is a string, except that of the field. */
    private static Token fill(Pipe pipe, Token token, Map<String, String> texts, String ofField) {
        if (!token.text().contains("<<")) {
            return token;
        }
        pipe.query().execution.step();
        boolean isString = token.kind() == Token.Kind.STRING
                || (PLACEHOLDER.matcher(token.text()).matches() && !token.text().equals("<<" + ofField + ">>"));
        String text = PLACEHOLDER
                .matcher(token.text())
                .replaceAll(each -> Matcher.quoteReplacement(texts.getOrDefault(each.group(1), each.group())));
        return new Token(isString ? Token.Kind.STRING : Token.Kind.QUOTED_NAME, text, token.start(), token.end());
    }

    private static List<Named> assignments(Pipe pipe, int body, UnaryOperator<Token> change) {
        return pipe.tokens()
                .reread(
                        body,
                        change,
                        () -> pipe.query().bracketed(() -> {
                            pipe.tokens().expect("eval");
                            return FieldCommands.assignments(pipe, pipe.query().expressions::parse);
                        }));
    }

    private static Pipe fold(Pipe input, Options options, String mode) {
        Expr target = mode.equals("auto_collections") && input.tokens().peek().is("[")
                ? input.at(input.positions(column -> column.label().equals("array"))
                        .findFirst()
                        .orElseThrow(() -> input.query().invalid("no field is an array")))
                : input.query().expressions.sum();
        options.read();
        Pipe pipe = input.append(target);
        if (!mode.equals("multivalue")
                && !pipe.columns().getLast().label().equals("array")
                && pipe.type(pipe.last()) == Type.KEYWORD) {
            pipe = pipe.append(pipe.call("json elements", pipe.last()));
        }
        Expr array = pipe.last();
        Expr position = new Expr.Name(List.of(" position"), target.offset());
        Map<String, Expr> placeholders = new HashMap<>();
        Map.of("ITEM", pipe.call("mvindex", array, position), "ITER", position).forEach((usual, value) -> {
            String name = name(options, usual.toLowerCase(Locale.ROOT) + "str", usual);
            placeholders.put(name, value);
            placeholders.put("<<" + name + ">>", value);
        });
        Expr positions = pipe.call(
                "transform",
                array,
                pipe.call("->", new Expr.Name(List.of(" item"), target.offset()), position, position));
        List<Named> steps = assignments(pipe, pipe.tokens().skipBrackets(), UnaryOperator.identity());
        Set<String> targets = steps.stream().map(Named::name).collect(Collectors.toSet());
        for (Named step : steps) {
            Expr field = pipe.words().name(step.name(), step.value().offset());
            Expr body = substitute(step.value(), name -> {
                if (targets.size() < steps.size()
                        || (targets.contains(name.toString()) && !step.name().equals(name.toString()))) {
                    throw input.planner()
                            .invalid(name, "over an array, an assignment cannot use the field of another one");
                }
                return placeholders.getOrDefault(name.toString(), name);
            });
            pipe = pipe.set(
                    step.name(),
                    pipe.call(
                            "if",
                            pipe.call("isnull", array),
                            field,
                            pipe.call("reduce", positions, field, pipe.call("->", field, position, body))));
        }
        return pipe;
    }

    private static Expr substitute(Expr expression, Function<Expr.Name, Expr> names) {
        return switch (expression) {
            case Expr.Name name -> names.apply(name);
            case Expr.Call call ->
                call.withArguments(call.arguments().stream()
                        .map(each -> substitute(each, names))
                        .toList());
            default -> expression;
        };
    }
}
