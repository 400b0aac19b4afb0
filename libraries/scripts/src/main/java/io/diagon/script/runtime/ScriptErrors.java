package io.diagon.script.runtime;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.Failure;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Builds the {@code script_exception} of OpenSearch, which shows the place in the script. */
public final class ScriptErrors {
    private static final int MAX_TEXT = 1000;
    private static final int MAX_SCRIPT = 256;

    private ScriptErrors() {}

    /** @param reason such as {@code compile error} */
    public static SearchException of(String reason, String lang, String source, Throwable cause) {
        return new SearchException(
                failure(reason, lang, source, cause, List.of()).build());
    }

    /** The error is at {@code offset}, in the part of the source from {@code start} to {@code end}. */
    public static SearchException at(String reason, String source, Throwable cause, int offset, int start, int end) {
        List<String> stack = List.of(source.substring(start, end), " ".repeat(offset - start) + "^---- HERE");
        return new SearchException(failure(reason, "painless", source, cause, stack)
                .putJsonDetails("position", "{\"offset\":" + offset + ",\"start\":" + start + ",\"end\":" + end + "}")
                .build());
    }

    private static Failure.Builder failure(
            String reason, String lang, String source, Throwable cause, List<String> stack) {
        Failure causedBy = cause instanceof SearchException known
                ? known.toFailure()
                : Failure.newBuilder()
                        .setCode(ErrorCode.ILLEGAL_ARGUMENT.number())
                        .setType(cause.getClass()
                                .getSimpleName()
                                .replaceAll("(?<=.)(?=[A-Z])", "_")
                                .toLowerCase(Locale.ROOT))
                        .setReason(shortened(Objects.toString(cause.getMessage(), ""), MAX_TEXT))
                        .build();
        return Failure.newBuilder()
                .setCode(ErrorCode.SCRIPT.number())
                .setReason(reason)
                .putJsonDetails("script_stack", JsonMaps.write(stack).toStringUtf8())
                .putDetails("script", shortened(source, MAX_SCRIPT))
                .putDetails("lang", lang)
                .setCausedBy(causedBy);
    }

    private static String shortened(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length) + " ...";
    }
}
