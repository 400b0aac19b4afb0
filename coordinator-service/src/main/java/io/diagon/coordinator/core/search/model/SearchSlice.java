package io.diagon.coordinator.core.search.model;

import io.diagon.dsl.Queries;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.SliceQuery;
import java.util.Optional;

/**
 * One of {@code max} parts of the documents of a scroll or point in time. The slices divide the shards among each
 * other, and the documents of a shard only if there are more slices than shards.
 */
public record SearchSlice(int id, int max, String field) {
    /** The slice that the search adds to its query as a filter. */
    public static Optional<SearchSlice> of(Query query) {
        if (!query.hasBool()
                || query.getBool().getFilterCount() != 1
                || !query.getBool().getFilter(0).hasSlice()) {
            return Optional.empty();
        }
        SliceQuery slice = query.getBool().getFilter(0).getSlice();
        return Optional.of(new SearchSlice(slice.getId(), slice.getMax(), slice.getField()));
    }

    /**
     * The part of a shard's documents that belongs to this slice; empty: none.
     *
     * @param position of the shard among the searched shards of its index
     * @param shards how many shards of the index are searched
     */
    public Optional<SearchSlice> inShard(int position, int shards) {
        if (position % Math.min(max, shards) != id % Math.min(max, shards)) {
            return Optional.empty();
        }
        return Optional.of(
                max <= shards
                        ? new SearchSlice(0, 1, field)
                        : new SearchSlice(id / shards, max / shards + (position < max % shards ? 1 : 0), field));
    }

    /** Replaces the slice of the query. */
    public Query in(Query sliced) {
        Query query = sliced.getBool().getMust(0);
        return max == 1 ? query : Queries.filtered(query, Queries.slice(id, max, field));
    }
}
