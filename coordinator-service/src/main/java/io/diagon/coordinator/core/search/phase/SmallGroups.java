package io.diagon.coordinator.core.search.phase;

import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.dsl.SortKeyComparator;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortValue;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the inner hits of all groups of a page in one search. It lists every match with its group as the last sort
 * value, and fetches only the best ones. It gives up if the groups have many matches, because a search of one group can
 * skip most of these. An instance serves one search.
 */
final class SmallGroups {
    /** Listing this many matches costs much less than a search. */
    private static final int MATCHES_PER_GROUP = 64;

    private final SearchRequest outer;
    private final SearchBody search;
    private final List<SortValue> groups;
    private Map<SortValue, List<SearchHit>> matches = Map.of();

    /** @param search that of the inner hits, without the filter of a group */
    SmallGroups(SearchRequest outer, SearchBody search, List<SortValue> groups) {
        this.outer = outer;
        this.search = search;
        this.groups = groups;
    }

    /** Returns a response for each group, or nothing if each needs a search of its own. */
    Optional<List<SearchResponse>> run(GroupSearches.Starter starter) {
        int limit = limit();
        if ((long) search.getFrom() + search.getShard().getSize() >= limit) {
            return Optional.empty();
        }
        SearchBody.Builder all =
                GroupSearches.ofGroups(search, outer.body(), groups).toBuilder().setFrom(0);
        ShardSearchRequest.Builder shard = all.getShardBuilder().setSize(limit).setTerminateAfter(limit);
        if (shard.getSortCount() == 0) {
            shard.addSort(SortField.newBuilder().setScore(true).setDescending(true));
        }
        shard.addSort(SortField.newBuilder().setField(outer.body().getShard().getCollapseField()));
        SearchResponse response = starter.start(
                        outer.part(all.build()), hits -> hits.size() < limit ? best(hits) : List.of())
                .finish();
        if (response.hits().total() >= limit) {
            return Optional.empty();
        }
        SearchBody shown =
                search.toBuilder().setFetch(response.plan().body().getFetch()).build();
        Map<SortValue, List<SearchHit>> fetched = byGroup(response.hits().hits());
        List<SearchResponse> responses = new ArrayList<>(groups.size());
        for (SortValue group : groups) {
            List<SearchHit> own = matches.getOrDefault(group, List.of());
            responses.add(response.with(
                    shown, new SearchHits(fetched.getOrDefault(group, List.of()), own.size(), false, maxScore(own))));
        }
        return Optional.of(responses);
    }

    /** The number of matches at which the search gives up; 0 if it would not answer as the separate ones do. */
    private int limit() {
        // Explanations and highlights would show the other groups. Only texts and whole numbers equal their sort
        // values.
        if (groups.size() < 3
                || outer.targets().size() != 1
                || search.getFetch().getExplain()
                || search.getFetch().hasHighlight()
                || !search.getShard().getCollapseField().isEmpty()
                || !groups.stream().allMatch(group -> group.hasStringValue() || group.hasLongValue())) {
            return 0;
        }
        Map<String, String> settings = outer.targets().getFirst().index().getSettingsMap();
        long allowed = Math.min(
                IndexSettings.MAX_RESULT_WINDOW.in(settings), search.getShard().getTrackTotalHitsUpTo());
        return groups.size() > IndexSettings.MAX_TERMS.in(settings)
                ? 0
                : (int) Math.min(allowed, (long) MATCHES_PER_GROUP * groups.size());
    }

    private List<SearchHit> best(List<SearchHit> hits) {
        matches = byGroup(hits);
        List<SearchHit> best = new ArrayList<>();
        int end = search.getFrom() + search.getShard().getSize();
        matches.values()
                .forEach(own ->
                        best.addAll(own.subList(Math.min(search.getFrom(), own.size()), Math.min(end, own.size()))));
        return best;
    }

    private float maxScore(List<SearchHit> hits) {
        ShardSearchRequest shard = search.getShard();
        boolean isShown = shard.getTrackScores()
                || shard.getSortCount() == 0
                || (shard.getSort(0).getScore() && shard.getSort(0).getDescending());
        return isShown
                ? (float) hits.stream().mapToDouble(SearchHit::score).max().orElse(Double.NaN)
                : Float.NaN;
    }

    private static Map<SortValue, List<SearchHit>> byGroup(List<SearchHit> hits) {
        return hits.stream()
                .collect(Collectors.groupingBy(
                        hit -> Objects.requireNonNull(hit.sortKey())
                                .getValuesList()
                                .getLast(),
                        () -> new TreeMap<>(SortKeyComparator::compareExactly),
                        Collectors.toList()));
    }
}
