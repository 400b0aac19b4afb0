package io.diagon.coordinator.core.search.pipeline;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.ingest.pipeline.OperationStats;
import io.diagon.protocol.cluster.StoredCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Counts the runs of search pipelines on one coordinator. A changed pipeline starts at zero. Thread-safe. */
public final class SearchPipelineStats {
    /** The runs of one processor. */
    public record Step(String type, @Nullable String tag, OperationStats stats) {}

    /**
     * The runs of the request processors or the response processors of a pipeline.
     *
     * @param total of all pipelines
     */
    public record Phase(OperationStats total, OperationStats stats, List<Step> steps) {
        private static Phase of(OperationStats total, List<? extends SearchPipelines.Configured<?>> processors) {
            return new Phase(
                    total,
                    new OperationStats(),
                    processors.stream()
                            .map(each -> new Step(each.type(), each.tag(), new OperationStats()))
                            .toList());
        }

        /** Counts the phase as one run of its processors. */
        void measure(Runnable work) {
            if (!steps.isEmpty()) {
                total.measure(() -> stats.measure(work));
            }
        }
    }

    /** The runs of one version of a pipeline. */
    public record Runs(ByteString definition, Phase request, Phase response) {}

    private final OperationStats requests = new OperationStats();
    private final OperationStats responses = new OperationStats();
    private final Map<String, Runs> byId = new ConcurrentHashMap<>();

    /** The request phases of all pipelines. */
    public OperationStats requests() {
        return requests;
    }

    /** The response phases of all pipelines. */
    public OperationStats responses() {
        return responses;
    }

    /** The stored pipelines that have run, by their ids. */
    public Map<String, Runs> used(ClusterState state) {
        removeOutdated(state);
        return new TreeMap<>(byId);
    }

    /** A pipeline in the body of a search has no name, and counts only in the totals. */
    Runs of(StoredCode code, SearchPipelines.Pipeline pipeline, ClusterState state) {
        Runs known = byId.get(code.getId());
        if (known != null && known.definition.equals(code.getDefinition())) {
            return known;
        }
        Runs created = new Runs(
                code.getDefinition(), Phase.of(requests, pipeline.request()), Phase.of(responses, pipeline.response()));
        if (code.getId().isEmpty()) {
            return created;
        }
        removeOutdated(state);
        return byId.merge(code.getId(), created, (other, own) -> other.definition.equals(own.definition) ? other : own);
    }

    private void removeOutdated(ClusterState state) {
        byId.entrySet().removeIf(entry -> {
            StoredCode stored = state.code(StoredCode.Kind.SEARCH_PIPELINE, entry.getKey());
            return stored == null || !stored.getDefinition().equals(entry.getValue().definition);
        });
    }
}
