package io.diagon.sql.syntax;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The tokens of a query, and the position of its parser. */
final class Tokens {
    private static final int MAX_TOKENS = 200_000;

    /** Bounds the recursion of the parser and of all later steps. */
    private static final int MAX_DEPTH = 128;

    /** For a token and for the nodes of all trees that come from it. */
    private static final int BYTES_OF_A_TOKEN = 600;

    private static final Pattern SPACE = Pattern.compile("\\s++|(#|--(?=\\s|$))[^\\n]*+|(?s)/\\*.*?\\*/");
    private static final Pattern NUMBER = Pattern.compile("(\\d++(\\.\\d*+)?|\\.\\d++)([eE][-+]?\\d++)?");
    private static final Pattern WORD = Pattern.compile("[\\p{L}_@$][\\p{L}\\p{N}_@$]*+");
    private static final Pattern SYMBOL = Pattern.compile("<=|>=|<>|!=|==|\\|\\||(?s).");

    final QueryText text;
    private final List<Token> tokens = new ArrayList<>();
    private int position;
    private int depth;

    Tokens(QueryText text, MemoryAccount memory) {
        this.text = text;
        String query = text.text();
        Matcher matcher = SPACE.matcher(query);
        for (int start = 0; start < query.length(); ) {
            if (matcher.usePattern(SPACE).region(start, query.length()).lookingAt()) {
                start = matcher.end();
                continue;
            }
            if (query.startsWith("/*", start)) {
                throw text.error(ErrorCode.PARSING, start, "the comment has no end");
            }
            if (tokens.size() == MAX_TOKENS) {
                throw text.error(ErrorCode.PARSING, start, "a query has at most [" + MAX_TOKENS + "] tokens");
            }
            memory.add(BYTES_OF_A_TOKEN, "query");
            tokens.add("'\"`".indexOf(query.charAt(start)) >= 0 ? quoted(start) : plain(matcher, start));
            start = tokens.getLast().end();
        }
        tokens.add(new Token(Token.Kind.END, "", query.length(), query.length()));
    }

    private static Token plain(Matcher matcher, int start) {
        Token.Kind kind = matcher.usePattern(NUMBER).lookingAt()
                ? Token.Kind.NUMBER
                : matcher.usePattern(WORD).lookingAt()
                                || !matcher.usePattern(SYMBOL).lookingAt()
                        ? Token.Kind.WORD
                        : Token.Kind.SYMBOL;
        return new Token(kind, matcher.group(), start, matcher.end());
    }

    /** A quote is doubled or escaped. A backslash escapes only quotes and itself, so regular expressions stay readable. */
    private Token quoted(int start) {
        String query = text.text();
        char quote = query.charAt(start);
        StringBuilder value = new StringBuilder();
        for (int at = start + 1; at < query.length(); at++) {
            char next = at + 1 < query.length() ? query.charAt(at + 1) : 0;
            if (query.charAt(at) == quote && next != quote) {
                return new Token(
                        quote == '`' ? Token.Kind.QUOTED_NAME : Token.Kind.STRING, value.toString(), start, at + 1);
            }
            boolean escapes = query.charAt(at) == quote
                    || (query.charAt(at) == '\\' && quote != '`' && "'\"\\".indexOf(next) >= 0);
            value.append(query.charAt(escapes ? ++at : at));
        }
        throw text.error(ErrorCode.PARSING, start, "the quote has no end");
    }

    Token peek() {
        return peek(0);
    }

    Token peek(int ahead) {
        return tokens.get(Math.min(position + ahead, tokens.size() - 1));
    }

    Token next() {
        Token token = peek();
        position = Math.min(position + 1, tokens.size() - 1);
        return token;
    }

    /** Takes these keywords and symbols if all of them follow. */
    boolean accept(String... words) {
        for (int i = 0; i < words.length; i++) {
            if (!peek(i).is(words[i])) {
                return false;
            }
        }
        position += words.length;
        return true;
    }

    void expect(String... words) {
        if (!accept(words)) {
            throw expected(String.join(" ", words).toUpperCase(Locale.ROOT));
        }
    }

    SearchException expected(String what) {
        return text.error(ErrorCode.PARSING, peek().start(), "expected " + what);
    }

    String name() {
        if (!peek().isName()) {
            throw expected("a name");
        }
        return next().text();
    }

    /** One or more, with commas between them. */
    <T> List<T> list(Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        do {
            elements.add(element.get());
        } while (accept(","));
        return elements;
    }

    /** A name of indices, such as {@code logs-2026.*}. It ends at a space. */
    String pattern() {
        if (peek().kind() == Token.Kind.QUOTED_NAME || peek().kind() == Token.Kind.STRING) {
            return next().text();
        }
        StringBuilder pattern = new StringBuilder();
        while (peek().kind() != Token.Kind.END
                && Stream.of(",", "(", ")", ";", "]", "^").noneMatch(peek()::is)
                && (pattern.isEmpty()
                        || peek().start() == tokens.get(position - 1).end())) {
            pattern.append(next().text());
        }
        if (pattern.isEmpty()) {
            throw expected("the name of an index");
        }
        return pattern.toString();
    }

    /** The text from an offset to the end of the last token that was taken. */
    String since(int start) {
        return text.text().substring(start, tokens.get(position - 1).end());
    }

    /** Parses a part of a tree. A loop that makes the tree deeper calls {@link #descend} in it. */
    <T> T nested(Supplier<T> part) {
        int outer = depth;
        descend();
        T result = part.get();
        depth = outer;
        return result;
    }

    void descend() {
        if (++depth > MAX_DEPTH) {
            throw text.error(ErrorCode.PARSING, peek().start(), "a query has at most [" + MAX_DEPTH + "] levels");
        }
    }
}
