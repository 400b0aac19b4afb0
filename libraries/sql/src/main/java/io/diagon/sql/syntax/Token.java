package io.diagon.sql.syntax;

import java.util.Locale;

/**
 * @param text of a string or a quoted name: without its quotes and escapes
 * @param start offset in the query, in chars
 */
public record Token(Kind kind, String text, int start, int end) {
    public enum Kind {
        WORD,
        QUOTED_NAME,
        STRING,
        NUMBER,
        SYMBOL,
        END
    }

    /** No word is reserved by the lexer, so a field may have the name of a keyword. */
    public boolean is(String keywordOrSymbol) {
        return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equalsIgnoreCase(keywordOrSymbol);
    }

    /** True for a name in backticks and for any word, also a keyword. */
    public boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }

    /** The text in lower case, independent of the default locale. */
    public String lowerCase() {
        return text.toLowerCase(Locale.ROOT);
    }
}
