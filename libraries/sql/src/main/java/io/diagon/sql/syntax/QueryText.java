package io.diagon.sql.syntax;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.DateTimeException;
import java.util.function.Supplier;

/** The text of a query, for errors that name a place in it. */
public record QueryText(String text) {
    private static final int EXCERPT = 30;

    /** Creates an error whose reason ends with the line, the column and an excerpt at the char offset. */
    public SearchException error(ErrorCode code, int offset, String reason) {
        long line = 1 + text.chars().limit(offset).filter(each -> each == '\n').count();
        int column = offset - text.lastIndexOf('\n', offset - 1);
        String excerpt = text.substring(offset, Math.min(text.length(), offset + EXCERPT));
        return new SearchException(
                code,
                reason + " (line " + line + ", column " + column
                        + (excerpt.isEmpty() ? ", at the end)" : ", at [" + excerpt + "])"));
    }

    /** An error in the meaning of the query. */
    public SearchException invalid(int offset, String reason) {
        return error(ErrorCode.ILLEGAL_ARGUMENT, offset, reason);
    }

    /** Adds a place to the error of a pattern or a constant. */
    public <T> T located(int offset, Supplier<T> part) {
        try {
            return part.get();
        } catch (SearchException | DateTimeException | ArithmeticException failure) {
            throw invalid(offset, String.valueOf(failure.getMessage()));
        }
    }
}
