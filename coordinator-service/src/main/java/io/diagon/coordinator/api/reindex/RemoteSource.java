package io.diagon.coordinator.api.reindex;

import com.google.protobuf.UnsafeByteOperations;
import io.diagon.client.Document;
import io.diagon.client.RemoteCluster;
import io.diagon.client.RemoteFailure;
import io.diagon.client.Scroll;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.search.FetchedDocument;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The hits of a search in another cluster. That cluster parses the query, so it may use features that Diagon lacks.
 *
 * @param body of the search
 */
record RemoteSource(RemoteHost host, List<String> indices, Json body) implements DocumentSource {
    /** A response is in memory as its parts, as one array and as documents. */
    private static final int COPIES_OF_A_RESPONSE = 3;

    /** @param members of {@code source}, without {@code remote} and {@code index} */
    static RemoteSource parse(Json remote, List<String> indices, Map<String, Json> members, RemoteSettings settings) {
        ByQuerySearch.checkMembers(members);
        Json body = Json.EMPTY_OBJECT
                .with("size", number(ByQuerySearch.PAGE))
                .with("sort", Json.scalar(Json.Kind.STRING, "_doc"));
        for (Map.Entry<String, Json> member : members.entrySet()) {
            body = member.getValue().isNull() ? body : body.with(member.getKey(), member.getValue());
        }
        body = body.with("version", Json.scalar(Json.Kind.BOOLEAN, "true")).with("track_total_hits", null);
        ByQuerySearch.checkedPageSize(body.required("size").asInt());
        return new RemoteSource(new RemoteHost(remote, settings), indices, body);
    }

    private static Json number(long value) {
        return Json.scalar(Json.Kind.INTEGER, Long.toString(value));
    }

    @Override
    public String describe() {
        return "[" + host.url() + "][" + String.join(",", indices) + "]";
    }

    @Override
    public int pageSize() {
        return body.required("size").asInt();
    }

    @Override
    public boolean isRestartable() {
        return false;
    }

    /** Those of all indices together. */
    @Override
    public int shards() {
        try (RemoteCluster cluster = host.connect()) {
            return translated(() -> cluster.countShards(path("_count")));
        }
    }

    private Json bodyOf(SliceProgress slice) {
        return slice.slices == 1
                ? body
                : body.with("slice", number(slice.id).under("id").with("max", number(slice.slices)));
    }

    private String path(String endpoint) {
        return indices.stream().map(RemoteCluster::escape).collect(Collectors.joining(",", "/", "/" + endpoint));
    }

    /** Each slice has its own scroll in the other cluster. They share one client, because a client has a thread. */
    @Override
    public Readers open(Duration keepAlive, RequestMemory memory) {
        RemoteCluster cluster = host.connect();
        return new Readers() {
            @Override
            public Pages scroll(SliceProgress slice, Duration ofScroll, Task task, RequestMemory ofPage) {
                return new RemotePages(cluster, slice, ofScroll, task, ofPage);
            }

            @Override
            public void close() {
                cluster.close();
            }
        };
    }

    private final class RemotePages implements Pages, RemoteCluster.Listener {
        private final Task task;
        private final SliceProgress counts;

        private final Scroll scroll;
        private volatile RequestMemory memory;

        RemotePages(RemoteCluster cluster, SliceProgress counts, Duration keepAlive, Task task, RequestMemory memory) {
            this.task = task;
            this.counts = counts;
            this.memory = memory;

            this.scroll = translated(() -> new Scroll(
                    cluster.with(this),
                    path("_search"),
                    bodyOf(counts).toBytes().toByteArray(),
                    keepAlive));
        }

        @Override
        public long total() {
            return scroll.total();
        }

        @Override
        public List<FoundDocument> next(Duration keepAlive, RequestMemory pageMemory) {
            scroll.setKeepAlive(keepAlive);
            memory = pageMemory;
            try {
                return translated(scroll::next).stream()
                        .map(RemoteSource::found)
                        .toList();
            } catch (SearchException failure) {
                if (task.isCancelled()) {
                    return List.of();
                }
                throw failure;
            }
        }

        @Override
        public void onBytes(long bytes) {
            memory.add(COPIES_OF_A_RESPONSE * bytes, "response of a remote cluster");
        }

        @Override
        public void onRetry(String reason) {
            counts.searchRetries.incrementAndGet();
        }

        @Override
        public boolean isCancelled() {
            return task.isCancelled();
        }

        @Override
        public void close() {
            scroll.close();
        }
    }

    private static FoundDocument found(Document hit) {
        FetchedDocument.Builder document = FetchedDocument.newBuilder()
                .setId(hit.id())
                .setRouting(hit.routing())
                .setVersion(hit.version())
                .setSource(UnsafeByteOperations.unsafeWrap(hit.source()));
        return new FoundDocument(hit.index(), null, document.build());
    }

    /** A refused login of the other cluster is a 400, because a 401 would be about the caller's own login. */
    private static <T> T translated(Supplier<T> request) {
        try {
            return request.get();
        } catch (RemoteFailure failure) {
            int status = failure.status();
            ErrorCode code = status == 404
                    ? ErrorCode.RESOURCE_NOT_FOUND
                    : status == 429
                            ? ErrorCode.REJECTED_EXECUTION
                            : status >= 300 && status < 500 ? ErrorCode.ILLEGAL_ARGUMENT : ErrorCode.IO;
            String advice = status == RemoteFailure.TOO_LARGE ? ". Use a smaller [source.size]" : "";
            throw new SearchException(code, "reindex from remote failed: " + failure.getMessage() + advice);
        }
    }
}
