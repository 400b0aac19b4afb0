package io.diagon.coordinator.core.search.phase;

import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.SortKeyComparator;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.SortValue;
import io.diagon.protocol.search.TopHits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges the sorted hits of all shards and selects the requested page. Equal hits are ordered by the ordinal of their
 * shard, then by their order within the shard.
 */
public final class TopHitsReducer {
    private TopHitsReducer() {}

    /** A total above {@code track_total_hits} is capped at that limit and marked as a lower bound. */
    public static SearchHits reduce(SearchPlan plan, List<ShardQueryResult> shardResults) {
        long total = 0;
        boolean lowerBound = false;
        float maxScore = Float.NaN;
        List<SortField> sort = plan.body().getShard().getSortList();
        int scoreKey = scoreKey(sort);
        List<Cursor> cursors = new ArrayList<>(shardResults.size());
        for (ShardQueryResult result : shardResults) {
            TopHits top = result.response().getTopHits();
            total += top.getTotalHits();
            lowerBound |= top.getTotalIsLowerBound();
            if (top.hasMaxScore() && !(top.getMaxScore() <= maxScore)) {
                maxScore = top.getMaxScore();
            }
            if (top.getDocsCount() > 0) {
                cursors.add(new Cursor(result, sort.size(), scoreKey));
            }
        }
        if (Float.isNaN(maxScore) && scoreKey == 0 && sort.get(0).getDescending()) {
            maxScore = (float) cursors.stream().mapToDouble(Cursor::score).max().orElse(Double.NaN);
        }
        long limit = plan.body().getShard().getTrackTotalHitsUpTo();
        if (limit >= 0 && total > limit) {
            total = limit;
            lowerBound = true;
        }
        checkUnsignedLongs(cursors, sort.size());
        List<SearchHit> page = page(plan, cursors);
        return new SearchHits(page, total, lowerBound, maxScore);
    }

    /** Like OpenSearch, rejects a sort by a field that is an {@code unsigned_long} in some of the indices only. */
    private static void checkUnsignedLongs(List<Cursor> cursors, int sortFields) {
        for (int field = 0; field < sortFields; field++) {
            for (Cursor cursor : cursors) {
                if (cursor.isUnsigned(field) != cursors.get(0).isUnsigned(field)) {
                    throw new SearchPhaseException(
                            "fetch",
                            SearchException.invalid(
                                    "Can't do sort across indices, as a field has [unsigned_long] type in one index, "
                                            + "and different type " + "in another index!"));
                }
            }
        }
    }

    /** The position of {@code _score} among the sort fields; -1 if the search does not sort by it. */
    private static int scoreKey(List<SortField> sort) {
        for (int key = 0; key < sort.size(); key++) {
            if (sort.get(key).getScore()) {
                return key;
            }
        }
        return -1;
    }

    private static List<SearchHit> page(SearchPlan plan, List<Cursor> cursors) {
        int from = plan.body().getFrom();
        int size = plan.body().getShard().getSize();
        List<SearchHit> page = new ArrayList<>();
        if (cursors.isEmpty() || size == 0) {
            return page;
        }
        Comparator<Cursor> order = order(plan.body().getShard().getSortList());
        int skipped = 0;
        for (Cursor cursor : cursors) {
            skipped += cursor.top.getSkipped();
        }
        boolean collapses = !plan.body().getShard().getCollapseField().isEmpty();
        Set<SortValue> groups = new TreeSet<>(SortKeyComparator::compareExactly);
        if (!collapses) {
            skip(cursors, from - skipped, order);
        }
        if (cursors.size() == 1 && !collapses) {
            Cursor only = cursors.getFirst();
            do {
                page.add(only.hit());
            } while (page.size() < size && only.advance(1));
            return page;
        }
        PriorityQueue<Cursor> queue = new PriorityQueue<>(cursors.size() + 1, order);
        queue.addAll(cursors);
        while (page.size() < size && !queue.isEmpty()) {
            Cursor best = queue.poll();
            // Every shard has a best hit of the same group, so only the first one counts.
            if (!collapses || (groups.add(best.group()) && groups.size() > from - skipped)) {
                page.add(best.hit());
            }
            if (best.advance(1)) {
                queue.add(best);
            }
        }
        return page;
    }

    /**
     * Moves the cursors behind the first hits of all, without merging these: of the hits that stand {@code step} places
     * further in each shard, the best one has at most {@code step} hits of each shard up to it. So as many hits of its
     * shard are among the first.
     */
    private static void skip(List<Cursor> cursors, int count, Comparator<Cursor> order) {
        int left = count;
        while (left > 0 && !cursors.isEmpty()) {
            int step = Math.max(1, left / cursors.size());
            Cursor best = null;
            for (Cursor cursor : cursors) {
                if (cursor.advance(step - 1) && (best == null || order.compare(cursor, best) < 0)) {
                    best = cursor;
                }
            }
            for (Cursor cursor : cursors) {
                cursor.advance(1 - step);
            }
            if (best == null) {
                cursors.clear();
            } else if (!best.advance(step)) {
                cursors.remove(best);
            }
            left -= step;
        }
    }

    private static Comparator<Cursor> order(List<SortField> sort) {
        Comparator<Cursor> byKey;
        if (sort.isEmpty()) {
            byKey = (a, b) -> Float.compare(b.score(), a.score());
        } else {
            SortKeyComparator keys = new SortKeyComparator(sort);
            byKey = (a, b) ->
                    a.hasLongs() && b.hasLongs() ? keys.compare(a.longs, b.longs) : keys.compare(a.key(), b.key());
        }
        return byKey.thenComparingInt(cursor -> cursor.shardResult.shard().ordinal());
    }

    private static final class Cursor {
        private final ShardQueryResult shardResult;
        private final TopHits top;
        private final int scoreKey;
        private int position;
        private @Nullable SortKey key;

        /** The key at {@code longsPosition}. Most sorts are by dates, which compare without a message. */
        private final long[] longs;

        private int longsPosition = -1;

        Cursor(ShardQueryResult shardResult, int sortFields, int scoreKey) {
            this.shardResult = shardResult;
            this.top = shardResult.response().getTopHits();
            this.longs = new long[sortFields];
            this.scoreKey = scoreKey;
        }

        boolean hasLongs() {
            if (longsPosition != position && key == null) {
                longsPosition = shardResult.tryReadSortKey(position, longs) ? position : -1;
            }
            return longsPosition == position;
        }

        SortKey key() {
            if (key == null) {
                key = shardResult.sortKey(position);
            }
            return key;
        }

        float score() {
            if (top.getScoresCount() > 0) {
                return top.getScores(position);
            }
            return scoreKey < 0 ? Float.NaN : key().getValues(scoreKey).getScore();
        }

        boolean isUnsigned(int sortField) {
            return sortField < top.getSortFormatsCount()
                    && top.getSortFormats(sortField).getKind() == ValueFormat.Kind.UNSIGNED_LONG;
        }

        /** The value by which the search collapses hits. */
        SortValue group() {
            return top.getCollapseValues(position);
        }

        SearchHit hit() {
            return new SearchHit(shardResult, position, score(), null, List.of());
        }

        boolean advance(int hits) {
            position += hits;
            key = hits == 0 ? key : null;
            return position < top.getDocsCount();
        }
    }
}
