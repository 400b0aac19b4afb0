package io.diagon.sql.ppl;

import io.diagon.sql.plan.Planning;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Token;
import io.diagon.sql.syntax.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the arguments of commands that are no expressions. */
record Words(Tokens tokens, Planning planning) {
    private static final Set<String> DELIMITERS =
            Set.of(",", "|", "(", ")", "[", "]", ";", "=", "==", "!=", "<>", "<", "<=", ">", ">=");

    /** Whether the command has no more arguments. */
    boolean isAtEnd() {
        return tokens.peek().kind() == Token.Kind.END
                || Stream.of("|", "]", ";").anyMatch(tokens.peek()::is);
    }

    static boolean isPart(Token token) {
        return token.kind() != Token.Kind.END
                && !(token.kind() == Token.Kind.SYMBOL && DELIMITERS.contains(token.text()));
    }

    /** A string, or the tokens up to a space, such as {@code logs-*} and {@code 5m}. */
    String word(String what) {
        if (!isPart(tokens.peek())) {
            throw tokens.expected(what);
        }
        Token last = tokens.next();
        StringBuilder word = new StringBuilder(last.text());
        while (last.kind() != Token.Kind.STRING
                && tokens.peek().kind() != Token.Kind.STRING
                && isPart(tokens.peek())
                && tokens.peek().start() == last.end()) {
            last = tokens.next();
            word.append(last.text());
        }
        return word.toString();
    }

    /** The name of a field, or a pattern. */
    Expr.Name field() {
        int offset = tokens.peek().start();
        return name(word("a field"), offset);
    }

    Expr.Name name(String text, int offset) {
        if (text.isEmpty()) {
            throw tokens.text.invalid(offset, "a name must not be empty");
        }
        return new Expr.Name(List.of(text.split("\\.", -1)), offset);
    }

    /** Fields with commas or spaces between them, up to an option or one of the keywords. There may be none. */
    List<Expr.Name> fields(String... keywords) {
        List<Expr.Name> fields = new ArrayList<>();
        while ((!fields.isEmpty() && tokens.accept(","))
                || (isPart(tokens.peek())
                        && !startsOption()
                        && Stream.of(keywords).noneMatch(tokens.peek()::is))) {
            fields.add(field());
        }
        return fields;
    }

    List<Expr.Name> someFields(String... keywords) {
        List<Expr.Name> fields = fields(keywords);
        if (fields.isEmpty()) {
            throw tokens.expected("a field");
        }
        return fields;
    }

    String string() {
        if (tokens.peek().kind() != Token.Kind.STRING) {
            throw tokens.expected("a string in quotes");
        }
        return tokens.next().text();
    }

    /** The name after {@code as}. */
    String alias(String otherwise) {
        return tokens.accept("as") ? field().toString() : otherwise;
    }

    boolean startsOption() {
        return tokens.peek().kind() == Token.Kind.WORD && tokens.peek(1).is("=");
    }

    /** Reads the options that follow. */
    Options options(String... names) {
        return new Options(this, List.of(names)).read();
    }
}
