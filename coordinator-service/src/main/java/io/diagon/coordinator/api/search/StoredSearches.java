package io.diagon.coordinator.api.search;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.jobs.SystemDocuments;
import io.diagon.coordinator.core.jobs.SystemIndex;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * Keeps asynchronous searches in a system index, so that every coordinator can answer for them. All methods block.
 * Thread-safe.
 */
@Component
final class StoredSearches {
    /** A result passes the heap of a worker several times. */
    static final int MAX_RESULT_BYTES = 10 << 20;

    private static final long MAX_BYTES_OF_USER = 1L << 30;

    /** A search counts at least so much, so their number has a limit too. */
    private static final int MIN_BYTES = 64 << 10;

    /** Of a result in the heap, on its way into the index or out of it. */
    static final int COPIES = 4;

    private static final String EXPIRY = "expiration_time_in_millis";

    private final SystemDocuments documents;
    private final InstantSource clock;

    /** As in OpenSearch. It has further states for the time in which it stores a result. */
    enum State {
        RUNNING,
        SUCCEEDED,
        FAILED,
        STORE_RESIDENT
    }

    /**
     * @param owner the principal of its user
     * @param result the JSON of the response, which may be partial, or of the error; empty: none yet
     */
    record Search(
            String id,
            String owner,
            String taskId,
            long startMillis,
            long expiryMillis,
            State state,
            ByteString result) {
        Search with(State next, ByteString json) {
            return new Search(id, owner, taskId, startMillis, expiryMillis, next, json);
        }

        Search until(long millis) {
            return new Search(id, owner, taskId, startMillis, millis, state, result);
        }

        Search failed(Throwable failure) {
            return with(State.FAILED, ByteString.copyFrom(RawJson.bytes(json -> {
                RestErrors.writeFailure(GrpcFailures.toFailure(failure), json.writeStartObject());
                json.writeEndObject();
            })));
        }

        /** Writes the members of a response. */
        void write(JsonGenerator json) {
            json.writeStringProperty("id", id)
                    .writeStringProperty("state", state.name())
                    .writeNumberProperty("start_time_in_millis", startMillis)
                    .writeNumberProperty(EXPIRY, expiryMillis);
            if (!result.isEmpty()) {
                RawJson.write(json.writeName(state == State.FAILED ? "error" : "response"), result);
            }
        }
    }

    StoredSearches(SystemDocuments documents, InstantSource clock) {
        this.documents = documents;
        this.clock = clock;
    }

    /** Whether the user may store more. It does not count the last second. */
    boolean hasRoom(String owner) {
        Json own = Json.of(owner).under("owner").under("term");
        Json kept = Json.of(clock.millis()).under("gt").under(EXPIRY).under("range");
        Json query = Json.array(List.of(own, kept)).under("filter").under("bool");
        return documents.sum(SystemIndex.SEARCHES, query, "bytes") < MAX_BYTES_OF_USER;
    }

    static SearchException noRoom() {
        return new SearchException(
                ErrorCode.REJECTED_EXECUTION, "the user has stored too many asynchronous searches, so delete some");
    }

    /** Empty if it is missing or has expired. */
    Optional<Search> find(String id, MemoryAccount memory) {
        return decode(id, get(id, memory));
    }

    private GetResponse.Document get(String id, MemoryAccount memory) {
        GetResponse.Document found = documents.get(SystemIndex.SEARCHES, id);
        memory.add((long) COPIES * found.getSource().size(), "<asynchronous_search>");
        return found;
    }

    /** Fails with status 429 if the user has no room. */
    void create(Search search) {
        if (!hasRoom(search.owner)) {
            throw noRoom();
        }
        write(encode(search).setType(WriteOperation.Type.CREATE));
    }

    /** Changes a search unless it is gone, and returns the result. */
    Optional<Search> update(String id, UnaryOperator<Search> edit, MemoryAccount memory) {
        while (true) {
            GetResponse.Document found = get(id, memory);
            Optional<Search> next = decode(id, found).map(edit);
            if (next.isEmpty()
                    || write(
                            encode(next.get()).setIfSeqNo(found.getSeqNo()).setIfPrimaryTerm(found.getPrimaryTerm()))) {
                return next;
            }
        }
    }

    void delete(String id) {
        write(WriteOperation.newBuilder().setType(WriteOperation.Type.DELETE).setId(id));
    }

    /** Returns false after a conflict. */
    private boolean write(WriteOperation.Builder operation) {
        try {
            documents.write(SystemIndex.SEARCHES, operation, RefreshPolicy.NONE);
            return true;
        } catch (SearchException failure) {
            if (failure.code() != ErrorCode.VERSION_CONFLICT) {
                throw failure;
            }
            return false;
        }
    }

    /** The result is a text, because it may be deeper than a document may be. */
    private static WriteOperation.Builder encode(Search search) {
        Json document = Json.of(search.owner)
                .under("owner")
                .with("task", Json.of(search.taskId))
                .with("start", Json.of(search.startMillis))
                .with(EXPIRY, Json.of(search.expiryMillis))
                .with("state", Json.of(search.state.name()))
                .with("bytes", Json.of(Math.max(MIN_BYTES, search.result.size())))
                .with("result", Json.of(search.result.toStringUtf8()));
        return WriteOperation.newBuilder().setId(search.id).setSource(document.toBytes());
    }

    private Optional<Search> decode(String id, GetResponse.Document found) {
        return Optional.of(found)
                .filter(GetResponse.Document::getFound)
                .map(document -> Json.parse(document.getSource()))
                .map(json -> new Search(
                        id,
                        json.required("owner").asText(),
                        json.required("task").asText(),
                        json.required("start").asLong(),
                        json.required(EXPIRY).asLong(),
                        State.valueOf(json.required("state").asText()),
                        ByteString.copyFromUtf8(json.required("result").asText())))
                .filter(search -> search.expiryMillis > clock.millis());
    }
}
