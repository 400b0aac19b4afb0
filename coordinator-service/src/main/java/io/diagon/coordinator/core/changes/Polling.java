package io.diagon.coordinator.core.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import java.time.Duration;
import java.util.Base64;
import java.util.function.UnaryOperator;

/** The parameters that {@code _changes} and {@code _tail} share. */
public final class Polling {
    /** Proxies end a silent request after about this time. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private Polling() {}

    /** Returns when the wait ends, as {@link System#nanoTime}. Fails with status 400 if it is negative or too long. */
    public static long endOf(Duration wait) {
        if (wait.isNegative() || wait.compareTo(MAX_WAIT) > 0) {
            throw SearchException.invalid("[wait] must be between [0s] and [" + MAX_WAIT.toSeconds() + "s]");
        }
        return System.nanoTime() + wait.toNanos();
    }

    /** Negative after the end. Fails if the client has gone. */
    public static Duration remaining(long endNanos) {
        RequestScope.current().checkCancelled();
        RequestScope.current().renewDeadline();
        return Duration.ofNanos(endNanos - System.nanoTime());
    }

    /** A cursor may be a part of a URL. */
    public static String encode(ByteString cursor) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(cursor.toByteArray());
    }

    /** Fails with status 400 unless the text is a cursor of this type. */
    public static <T> T decode(String text, Parser<T> type, UnaryOperator<ByteString> open) {
        try {
            return type.parseFrom(
                    open.apply(ByteString.copyFrom(Base64.getUrlDecoder().decode(text))));
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            throw malformed();
        }
    }

    /** For a cursor that this API has not made. */
    public static SearchException malformed() {
        return SearchException.invalid("[since] is no cursor of this API");
    }
}
