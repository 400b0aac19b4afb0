package io.diagon.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/**
 * Cuts each value of a log event before Logback formats it, so for all appenders and formats. The values are the
 * message, its arguments and the messages of its exception. An argument also loses its line breaks, so it cannot forge
 * a line. A {@link ByteString} is logged as UTF-8. Thread-safe.
 */
public final class LogValues extends TurboFilter {
    private static final int MAX_LENGTH = 8 << 10;
    private static final String CUT = "...";
    private static final int MAX_CAUSES = 16;
    private static final ScopedValue<Boolean> IS_CUT = ScopedValue.newInstance();

    /** A new configuration of Logback removes the filter. */
    public static void install(LoggerContext context) {
        if (context.getTurboFilterList().stream().noneMatch(LogValues.class::isInstance)) {
            context.addTurboFilter(new LogValues());
        }
    }

    /** A filter cannot change an event. So this one logs another event, and denies the first. */
    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        if (format == null || !level.isGreaterOrEqual(logger.getEffectiveLevel()) || IS_CUT.isBound()) {
            return FilterReply.NEUTRAL;
        }
        Object[] values = arguments == null
                ? null
                : Arrays.stream(arguments)
                        .map(value -> value instanceof Throwable failure ? cut(failure, 0) : text(value))
                        .toArray();
        ScopedValue.where(IS_CUT, true)
                .run(() -> logger.log(
                        marker,
                        Logger.FQCN,
                        Level.toLocationAwareLoggerInteger(level),
                        cut(format),
                        values,
                        thrown == null ? null : cut(thrown, 0)));
        return FilterReply.DENY;
    }

    /** The value as a log or an error shows it. Of a large one, only the shown part is copied. */
    public static String text(@Nullable Object value) {
        CharSequence start =
                switch (value) {
                    case null -> "null";
                    case CharSequence text -> text;
                    case ByteString bytes ->
                        bytes.size() <= MAX_LENGTH
                                ? bytes.toStringUtf8()
                                : bytes.substring(0, MAX_LENGTH).toStringUtf8() + CUT;
                    case MessageLite message
                    when message.getSerializedSize() > MAX_LENGTH -> message.getSerializedSize() + " bytes";
                    case Object[] values -> text(Arrays.asList(values));
                    case Collection<?> values -> {
                        StringJoiner first = new StringJoiner(", ", "[", "]");
                        for (Iterator<?> rest = values.iterator(); rest.hasNext() && first.length() <= MAX_LENGTH; ) {
                            first.add(text(rest.next()));
                        }
                        yield first.toString();
                    }
                    default -> MessageFormatter.basicArrayFormat("{}", new Object[] {value});
                };
        return cut(start).replace('\n', ' ').replace('\r', ' ');
    }

    private static String cut(CharSequence text) {
        return text.length() <= MAX_LENGTH + CUT.length() ? text.toString() : text.subSequence(0, MAX_LENGTH) + CUT;
    }

    /** Returns the same object if all its messages are short. */
    private static Throwable cut(Throwable thrown, int depth) {
        boolean isLast = depth == MAX_CAUSES;
        String message = String.valueOf(thrown.getMessage());
        Throwable cause = isLast || thrown.getCause() == null ? null : cut(thrown.getCause(), depth + 1);
        List<Throwable> suppressed = isLast
                ? List.of()
                : Arrays.stream(thrown.getSuppressed())
                        .map(other -> cut(other, depth + 1))
                        .toList();
        if (message.length() <= MAX_LENGTH
                && Objects.equals(cause, thrown.getCause())
                && suppressed.equals(List.of(thrown.getSuppressed()))) {
            return thrown;
        }
        Throwable copy = new Throwable(thrown.getClass().getName() + ": " + cut(message), cause);
        copy.setStackTrace(thrown.getStackTrace());
        suppressed.forEach(copy::addSuppressed);
        return copy;
    }
}
