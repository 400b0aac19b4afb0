package io.diagon.coordinator.core.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.changes.StateVersion;
import java.time.Duration;
import java.util.Base64;
import java.util.function.Predicate;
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

    /** For a cursor that was made with this state, or with an older one. */
    public static StateVersion versionOf(ClusterState state) {
        return StateVersion.newBuilder()
                .setClusterUuid(state.clusterUuid())
                .setTerm(state.term())
                .setVersion(state.version())
                .build();
    }

    /** Fails with status 503 if this coordinator cannot get the state that another one has made the cursor with. */
    public static void requireState(ClusterStateWatcher watcher, StateVersion ofCursor) {
        Predicate<ClusterState> isOld = state -> state.clusterUuid().equals(ofCursor.getClusterUuid())
                && !state.reaches(ofCursor.getTerm(), ofCursor.getVersion());
        if (isOld.test(watcher.current()) && isOld.test(watcher.refresh())) {
            throw new SearchException(
                    ErrorCode.MASTER_NOT_DISCOVERED, "the cursor is newer than the cluster state of this coordinator");
        }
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
