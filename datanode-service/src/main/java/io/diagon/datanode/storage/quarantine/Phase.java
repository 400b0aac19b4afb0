package io.diagon.datanode.storage.quarantine;

import com.google.protobuf.Message;
import io.diagon.error.RequestShape;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.WriteBatch;
import org.jspecify.annotations.Nullable;

/** The kind of a call into the engine. */
enum Phase {
    OTHER(0),
    OPEN(1),
    WRITE(2),
    GET(3),
    REFRESH(4),
    COMMIT(5),
    MERGE(6),
    SEARCH(7),
    FETCH(8),
    STATISTICS(9),
    ANALYZE(10);

    private final int number;

    /** @param number the value in the journal */
    Phase(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    /** Whether the call changes nothing in the shard, so that the request alone may have caused a crash. */
    boolean readsOnly() {
        return request() != null && this != WRITE;
    }

    static Phase of(int number) {
        for (Phase phase : values()) {
            if (phase.number == number) {
                return phase;
            }
        }
        return OTHER;
    }

    /**
     * Returns the shape of a request; empty: calls of this phase have no request.
     *
     * @param cut whether the bytes are only the beginning of the request
     */
    String describe(byte[] bytes, boolean cut) {
        Message type = request();
        return type == null ? "" : RequestShape.of(PartialMessage.read(type, bytes)) + (cut ? " …" : "");
    }

    /** An empty message of the type of the request; null: calls of this phase have no request. */
    private @Nullable Message request() {
        return switch (this) {
            case WRITE -> WriteBatch.getDefaultInstance();
            case GET -> GetRequest.getDefaultInstance();
            case SEARCH, STATISTICS -> ShardSearchRequest.getDefaultInstance();
            case FETCH -> FetchSpec.getDefaultInstance();
            case ANALYZE -> AnalyzeRequest.getDefaultInstance();
            case OTHER, OPEN, REFRESH, COMMIT, MERGE -> null;
        };
    }
}
