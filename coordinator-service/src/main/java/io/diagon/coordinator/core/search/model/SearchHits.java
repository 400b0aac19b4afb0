package io.diagon.coordinator.core.search.model;

import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.SortKey;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requested page of hits.
 *
 * @param total number of matching documents that were counted
 * @param totalIsLowerBound whether more documents may match
 * @param maxScore NaN: unknown
 */
public record SearchHits(List<SearchHit> hits, long total, boolean totalIsLowerBound, float maxScore) {
    /**
     * A hit on the page.
     *
     * @param position among the hits of its shard
     * @param score NaN: not computed
     * @param decoder decodes the document while the response is written, because decoded field values take many times
     *     the memory of their encoding; null: not fetched yet
     * @param group the results of the search's {@code GroupSearches}
     */
    public record SearchHit(
            ShardQueryResult shardResult,
            int position,
            float score,
            @Nullable Supplier<FetchedDocument> decoder,
            List<SearchResponse> group) {
        /** The doc id, which is valid only in the shard reader that found the hit. */
        public int doc() {
            return shardResult.response().getTopHits().getDocs(position);
        }

        /** Decodes the key on every call. Null if the search has no sort. */
        public @Nullable SortKey sortKey() {
            return shardResult.sortKeys().isEmpty() ? null : shardResult.sortKey(position);
        }

        /** May decode the document on every call. The hit must be fetched already. */
        public FetchedDocument document() {
            return Objects.requireNonNull(decoder).get();
        }

        /** A fetched copy of this hit. The supplier runs on every call of {@link #document}. */
        public SearchHit with(Supplier<FetchedDocument> document) {
            return new SearchHit(shardResult, position, score, document, group);
        }

        /** @param document its source is filtered already */
        public SearchHit edited(FetchedDocument document) {
            return with(new Edited(document));
        }

        /** Whether {@link #edited} has replaced the document, so its source is filtered already. */
        public boolean isEdited() {
            return decoder instanceof Edited;
        }

        private record Edited(FetchedDocument document) implements Supplier<FetchedDocument> {
            @Override
            public FetchedDocument get() {
                return document;
            }
        }

        /** A copy with the responses of the {@code GroupSearches} for this hit. */
        public SearchHit withGroup(List<SearchResponse> responses) {
            return new SearchHit(shardResult, position, score, decoder, responses);
        }
    }

    /** A copy with another page. Keeps the total and the maximum score. */
    public SearchHits with(List<SearchHit> others) {
        return new SearchHits(others, total, totalIsLowerBound, maxScore);
    }
}
