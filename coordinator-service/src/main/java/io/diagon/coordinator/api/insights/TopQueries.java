package io.diagon.coordinator.api.insights;

import io.diagon.coordinator.core.cluster.RequestCost;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.settings.TopQuerySettings;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * Ranks the searches of this coordinator by each enabled {@link Metric}. The rankings are only in its memory.
 * A worker passes a search to its front if it may enter one of its own rankings. Thread-safe.
 */
public final class TopQueries implements Searches.Listener {
    private record Settings(
            Map<Metric, Ranking<RecordedSearch>> enabled,
            boolean isGrouped,
            List<String> excluded,
            int maxSourceBytes) {}

    private record Offer(RecordedSearch search, Measurements measured) {}

    private final boolean isWorker;
    private final Consumer<Offer> toFront;
    private volatile Settings settings = new Settings(Map.of(), false, List.of(), 0);

    public TopQueries(NodeProcesses processes) {
        this.isWorker = processes.isWorker();
        this.toFront = processes.event(
                "top query", Offer.class, offer -> offer(offer.search.shape(), offer.measured, offer::search));
    }

    /** @param cluster the cluster settings */
    public synchronized void configure(Map<String, String> cluster) {
        boolean isGrouped = TopQuerySettings.GROUP_BY.in(cluster).equals("similarity");
        Map<Metric, Ranking<RecordedSearch>> enabled = new EnumMap<>(Metric.class);
        for (Metric metric : Metric.values()) {
            if (metric.settings.enabled().in(cluster)) {
                int size = metric.settings.size().in(cluster);
                Ranking<RecordedSearch> ranking = settings.enabled.getOrDefault(metric, new Ranking<>(metric));
                ranking.setLimits(new Ranking.Limits(
                        metric.settings.window().in(cluster).toMillis(),
                        size,
                        size + (isGrouped ? TopQuerySettings.OTHER_GROUPS.in(cluster) : 0),
                        isGrouped));
                enabled.put(metric, ranking);
            }
        }
        settings = new Settings(
                enabled,
                isGrouped,
                TopQuerySettings.EXCLUDED_INDICES.in(cluster),
                TopQuerySettings.MAX_SOURCE.in(cluster));
    }

    @Override
    public void onEnd(SearchRequest search, @Nullable SearchResponse response) {
        Settings now = settings;
        for (String pattern : now.excluded) {
            if (RecordedSearch.indices(search, response).anyMatch(index -> Wildcards.matches(pattern, index))) {
                return;
            }
        }
        RequestCost cost = search.cancellation().cost();
        Measurements measured = new Measurements(
                1,
                System.nanoTime() - search.caller().nanoTime(),
                cost.cpuNanos(),
                cost.allocatedBytes() + search.memory().totalBytes());
        String group = now.isGrouped ? RecordedSearch.shape(search) : "";
        Supplier<RecordedSearch> recorded =
                SingletonSupplier.of(() -> RecordedSearch.of(search, response, now.maxSourceBytes))::obtain;
        if (offer(group, measured, recorded) && isWorker) {
            toFront.accept(new Offer(recorded.get(), measured));
        }
    }

    private boolean offer(String group, Measurements measured, Supplier<RecordedSearch> search) {
        long millis = System.currentTimeMillis();
        boolean mayEnter = false;
        for (Ranking<RecordedSearch> ranking : settings.enabled.values()) {
            mayEnter |= ranking.offer(millis, group, measured, search);
        }
        return mayEnter;
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if the metric is disabled */
    Ranking<RecordedSearch> ranking(Metric metric) {
        Ranking<RecordedSearch> ranking = settings.enabled.get(metric);
        if (ranking == null) {
            throw SearchException.invalid("these top queries are turned off by ["
                    + metric.settings.enabled().name() + "]");
        }
        return ranking;
    }
}
