package io.diagon.sql.ppl;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Token;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The arguments of a command that have the form {@code name=value}. A wrong name or value is an error with its place.
 */
final class Options {
    private final Words words;
    private final List<String> known;
    private final Map<String, Token> given = new HashMap<>();

    Options(Words words, List<String> known) {
        this.words = words;
        this.known = known;
    }

    /** Adds the options that follow. */
    Options read() {
        while (words.startsOption()) {
            readOne();
        }
        return this;
    }

    void readOne() {
        Token name = words.tokens().next();
        if (!known.contains(name.lowerCase())) {
            throw words.planning().unknown("option", name.text(), known, name.start());
        }
        words.tokens().expect("=");
        String value = words.word("a value");
        if (name.is("limit") && value.matches("(?i)top|bottom")) {
            value += words.word("a number");
        }
        given.put(name.lowerCase(), new Token(Token.Kind.STRING, value, name.start(), name.end()));
        if (words.tokens().peek(2).is("=")) {
            words.tokens().accept(",");
        }
    }

    boolean has(String name) {
        return given.containsKey(name);
    }

    /** @param parser throws a {@link SearchException} for a wrong value */
    <T> T get(String name, String otherwise, Function<String, T> parser) {
        return words.tokens().text.located(offset(name), () -> parser.apply(text(name, otherwise)));
    }

    private int offset(String name) {
        return given.getOrDefault(name, words.tokens().peek()).start();
    }

    String text(String name, String otherwise) {
        return given.containsKey(name) ? given.get(name).text() : otherwise;
    }

    /** @param otherwise empty: the option is required */
    Expr.Name field(String name, String otherwise) {
        if (!has(name) && otherwise.isEmpty()) {
            throw words.tokens().expected("the option [" + name + "]");
        }
        return words.name(text(name, otherwise), offset(name));
    }

    boolean flag(String name, boolean otherwise) {
        return has(name) ? choice(name, List.of("true", "false", "t", "f")).startsWith("t") : otherwise;
    }

    int count(String name, int otherwise) {
        return get(name, Integer.toString(otherwise), Options::count);
    }

    static int count(String text) {
        if (!text.matches("\\d{1,9}")) {
            throw invalid("expected a whole number from 0 to a billion");
        }
        return Integer.parseInt(text);
    }

    /** The first value is the default. */
    String choice(String name, List<String> values) {
        return choice(name, values, values.getFirst());
    }

    String choice(String name, List<String> values, String otherwise) {
        return get(
                name,
                otherwise,
                text -> values.stream()
                        .filter(text::equalsIgnoreCase)
                        .findFirst()
                        .orElseThrow(() -> invalid("[" + name + "] must be one of " + values)));
    }
}
