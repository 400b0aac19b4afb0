package io.diagon.sql.syntax;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tokens of a query, and the position of its parser. */
public final class Tokens {

    /** Bounds the recursion of the parser and of all later steps. */
    private static final int MAX_DEPTH = 128;

    private static final Pattern SPACE = Pattern.compile("\\s++|(#|--(?=\\s|$))[^\\n]*+|(?s)/\\*.*?\\*/");
    private static final Pattern PPL_SPACE = Pattern.compile("\\s++|(?<!:)//[^\\n]*+|(?s)/\\*.*?\\*/");
    /** A word of PPL may have the placeholders of {@code foreach}. */
    private static final Pattern PPL_WORD = Pattern.compile("(?:[\\p{L}\\p{N}_@$]++|<<\\w++>>){1,100}+");

    private static final Pattern NUMBER = Pattern.compile("(\\d++(\\.\\d*+)?|\\.\\d++)([eE][-+]?\\d++)?");
    private static final Pattern WORD = Pattern.compile("[\\p{L}_@$][\\p{L}\\p{N}_@$]*+");
    private static final Pattern SYMBOL = Pattern.compile("<=|>=|<>|!=|==|\\|\\||(?s).");

    public final QueryText text;
    final Language language;
    /** By the offsets of their question marks. */
    private final Map<Integer, @Nullable Object> parameters = new HashMap<>();

    private UnaryOperator<Token> rewrite = UnaryOperator.identity();
    private final List<Token> tokens = new ArrayList<>();
    private int position;
    private int depth;
    private final int maxDepth;

    /**
     * @param values those of the question marks
     * @param maxDepth may lower the limit of levels; 0: it does not
     */
    public Tokens(QueryText text, Language language, List<@Nullable Object> values, int maxDepth) {
        this.maxDepth = maxDepth == 0 ? MAX_DEPTH : Math.min(maxDepth, MAX_DEPTH);
        this.language = language;
        this.text = text;
        String query = text.text();
        Matcher matcher = SPACE.matcher(query);
        for (int start = 0; start < query.length(); ) {
            if (matcher.usePattern(language == Language.PPL ? PPL_SPACE : SPACE)
                    .region(start, query.length())
                    .lookingAt()) {
                start = matcher.end();
                continue;
            }
            if (query.startsWith("/*", start)) {
                throw text.error(ErrorCode.PARSING, start, "the comment has no end");
            }
            RequestScope.current().checkCancelled();
            tokens.add("'\"`".indexOf(query.charAt(start)) >= 0 ? quoted(start) : plain(matcher, start));
            if (tokens.getLast().is("?") && parameters.size() < values.size()) {
                parameters.put(start, values.get(parameters.size()));
            }
            start = tokens.getLast().end();
        }
        tokens.add(new Token(Token.Kind.END, "", query.length(), query.length()));
        if (parameters.size() < values.size()) {
            throw text.error(ErrorCode.PARSING, query.length(), "expected a question mark for each of [parameters]");
        }
    }

    private Token plain(Matcher matcher, int start) {
        Token.Kind kind = matcher.usePattern(NUMBER).lookingAt()
                ? Token.Kind.NUMBER
                : matcher.usePattern(language == Language.PPL ? PPL_WORD : WORD).lookingAt()
                                || !matcher.usePattern(SYMBOL).lookingAt()
                        ? Token.Kind.WORD
                        : Token.Kind.SYMBOL;
        return new Token(kind, matcher.group(), start, matcher.end());
    }

    /**
     * A quote is doubled or escaped. A backslash escapes only quotes and itself, so regular expressions stay readable.
     */
    private Token quoted(int start) {
        String query = text.text();
        if (!tokens.isEmpty() && tokens.getLast().is("escape") && query.startsWith("'\\'", start)) {
            return new Token(Token.Kind.STRING, "\\", start, start + 3); // as tools write it in standard SQL
        }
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

    /** Returns the next token without taking it; the END token at the end. */
    public Token peek() {
        return peek(0);
    }

    /** Looks ahead without taking a token; 0 is the next one. Beyond the end, it returns the END token. */
    public Token peek(int ahead) {
        return rewrite.apply(tokens.get(Math.min(position + ahead, tokens.size() - 1)));
    }

    /** Takes one token. At the end, every call returns the END token. */
    public Token next() {
        Token token = peek();
        position = Math.min(position + 1, tokens.size() - 1);
        return token;
    }

    /** Takes these keywords and symbols if all of them follow. */
    public boolean accept(String... words) {
        for (int i = 0; i < words.length; i++) {
            if (!peek(i).is(words[i])) {
                return false;
            }
        }
        position += words.length;
        return true;
    }

    /** Like {@link #accept}, but fails with PARSING unless all the words follow. */
    public void expect(String... words) {
        if (!accept(words)) {
            throw expected(String.join(" ", words).toUpperCase(Locale.ROOT));
        }
    }

    /** Creates a PARSING error at the position of the next token. */
    public SearchException expected(String what) {
        return text.error(ErrorCode.PARSING, peek().start(), "expected " + what);
    }

    /** Takes a word or a quoted name, and returns it without quotes. Other tokens fail with PARSING. */
    public String name() {
        if (!peek().isName()) {
            throw expected("a name");
        }
        return next().text();
    }

    /** One or more, with commas between them. */
    public <T> List<T> list(Supplier<T> element) {
        return list(",", element);
    }

    /** One or more, with a keyword or a symbol between them. */
    public <T> List<T> list(String separator, Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        do {
            elements.add(element.get());
        } while (accept(separator));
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
    public String since(int start) {
        return text.text().substring(start, tokens.get(position - 1).end());
    }

    /** Parses a part of a tree. A loop that makes the tree deeper calls {@link #descend} in it. */
    public <T> T nested(Supplier<T> part) {
        int outer = depth;
        descend();
        T result = part.get();
        depth = outer;
        return result;
    }

    /** Adds a level until the enclosing {@link #nested} returns. Fails with PARSING above the limit. */
    public void descend() {
        checkDepth(++depth);
    }

    private void checkDepth(int levels) {
        if (levels > maxDepth) {
            throw text.error(ErrorCode.PARSING, peek().start(), "a query has at most [" + maxDepth + "] levels");
        }
    }

    /** Takes a question mark, and returns its value. */
    public @Nullable Object parameter() {
        if (!parameters.containsKey(peek().start())) {
            throw expected("one of [parameters] for each question mark");
        }
        return parameters.get(next().start());
    }

    /** Whether a subsearch of PPL follows. A bracket may also begin a list of fields. */
    boolean startsSubsearch() {
        return language == Language.PPL
                && peek().is("[")
                && (peek(2).is("=")
                        || peek(1).is("|")
                        || (peek(1).is("search") && !peek(2).is("]") && !peek(2).is(",")));
    }

    /** Skips brackets with their content, and returns the position of the first one for {@link #reread}. */
    public int skipBrackets() {
        int first = position;
        expect("[");
        for (int open = 1; open > 0; position++) {
            Token token = tokens.get(position);
            if (token.kind() == Token.Kind.END) {
                throw expected("]");
            }
            open += token.is("[") ? 1 : token.is("]") ? -1 : 0;
            checkDepth(open);
        }
        return first;
    }

    /** Parses from an earlier position with changed tokens, and then returns to the current one. */
    public <T> T reread(int from, UnaryOperator<Token> change, Supplier<T> part) {
        int current = position;
        UnaryOperator<Token> outer = rewrite;
        position = from;
        rewrite = token -> change.apply(outer.apply(token));
        T result = nested(part);
        position = current;
        rewrite = outer;
        return result;
    }
}
