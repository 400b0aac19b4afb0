package io.diagon.coordinator.core.write;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.coordinator.core.write.BulkExecutor.BulkResponse;
import io.diagon.ingest.IngestPipelines;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.write.WriteOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the ingest pipelines of operations before they are routed. Operations without a pipeline are passed on as they
 * are.
 */
final class IngestPhase {
    /** Whether any index or template of a cluster state names a pipeline. */
    private record Usage(String clusterUuid, long version, boolean isUsed) {}

    private final Supplier<ClusterState> state;
    private final IngestPipelines pipelines;
    private final RequestBreaker breaker;
    private final BiFunction<List<BulkItem>, BulkOptions, List<BulkItemResponse>> executor;
    private volatile Usage usage = new Usage("", -1, false);

    /** @param executor executes the operations after their pipelines */
    IngestPhase(
            Supplier<ClusterState> state,
            IngestPipelines pipelines,
            RequestBreaker breaker,
            BiFunction<List<BulkItem>, BulkOptions, List<BulkItemResponse>> executor) {
        this.state = state;
        this.pipelines = pipelines;
        this.breaker = breaker;
        this.executor = executor;
    }

    BulkResponse execute(List<BulkItem> items, BulkOptions options) {
        ClusterState current = state.get();
        if (!areUsed(current) && !areNamed(items)) {
            return new BulkResponse(executor.apply(items, options), -1);
        }
        try (RequestMemory added = breaker.open()) {
            DocumentIngestion ingestion = new DocumentIngestion(
                    pipelines,
                    added,
                    new IndexPipelines(current),
                    (item, index) -> options.accessOf(item).checkWriteTarget(current, index));
            if (items.stream().noneMatch(ingestion::isNeeded)) {
                return new BulkResponse(executor.apply(items, options), -1);
            }
            long start = System.nanoTime();
            List<DocumentIngestion.Result> results =
                    pipelines.call(() -> items.stream().map(ingestion::run).toList());
            long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            return new BulkResponse(write(results, options), took);
        }
    }

    /** Runs only the pipelines that the items name. An item cannot go to another index. */
    List<DocumentIngestion.Result> runNamed(List<BulkItem> items, RequestMemory added) {
        DocumentIngestion ingestion =
                new DocumentIngestion(pipelines, added, new IndexPipelines(ClusterState.UNKNOWN), (_, _) -> {});
        return pipelines.call(() -> items.stream().map(ingestion::run).toList());
    }

    private boolean areUsed(ClusterState current) {
        Usage known = usage;
        if (known.version != current.version() || !known.clusterUuid.equals(current.clusterUuid())) {
            // After a change only the changed indices are looked at. So a removed pipeline may still count, which costs
            // only a lookup.
            boolean wasUsed = known.isUsed;
            known = new Usage(
                    current.clusterUuid(),
                    current.version(),
                    current.indicesChangedSince(known.clusterUuid, known.version)
                            .map(uuids -> wasUsed
                                    || IndexPipelines.areUsed(
                                            current,
                                            uuids.stream().flatMap(uuid -> current.indexByUuid(uuid).stream())))
                            .orElseGet(() -> IndexPipelines.areUsed(current, current.indices().values().stream())));
            usage = known;
        }
        return known.isUsed;
    }

    private static boolean areNamed(List<BulkItem> items) {
        for (BulkItem item : items) {
            if (item.pipeline() != null && item.operation().getType() != WriteOperation.Type.DELETE) {
                return true;
            }
        }
        return false;
    }

    /** Writes the documents that are left, and returns the responses in the order of the request. */
    private List<BulkItemResponse> write(List<DocumentIngestion.Result> results, BulkOptions options) {
        List<BulkItem> left = new ArrayList<>(results.size());
        for (DocumentIngestion.Result result : results) {
            if (result.response() == null) {
                left.add(result.item());
            }
        }
        List<BulkItemResponse> written = left.isEmpty() ? List.of() : executor.apply(left, options);
        List<BulkItemResponse> responses = new ArrayList<>(results.size());
        int next = 0;
        for (DocumentIngestion.Result result : results) {
            @Nullable BulkItemResponse response = result.response();
            responses.add(response == null ? written.get(next++) : response);
        }
        return responses;
    }
}
