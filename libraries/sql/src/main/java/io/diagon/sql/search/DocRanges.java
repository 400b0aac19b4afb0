package io.diagon.sql.search;

import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.ShardTables;
import io.diagon.protocol.aggregation.Table;
import io.diagon.protocol.query.DocRangeQuery;
import io.diagon.protocol.query.Query;
import io.diagon.sql.run.Cluster;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the documents of a point in time as columns, in consecutive ranges that each fill a page.
 *
 * @param sink returns false if it needs no more rows
 */
record DocRanges(ColumnSearch columns, Predicate<Table> sink, Fallback fallback) {
    private static final double MAX_GROWTH = 4;

    /** A range is chosen to fill this much of a page, because the next documents may have more matches. */
    private static final double FILL = 0.7;

    interface ColumnSearch {
        /** @param maxBytes of the tables of a shard; 0: no limit */
        Cluster.Page search(Query range, long maxBytes);
    }

    interface Fallback {
        /** Reads a range that a shard refuses to send as columns. Returns whether later ranges are needed. */
        boolean read(long from, long to);
    }

    void read(long firstWidth, long pageBytes) {
        long end = Integer.MAX_VALUE;
        boolean needsMore = true;
        for (long from = 0, width = firstWidth; needsMore && from < end; ) {
            Query range = query(from, from + width);
            boolean isSmallest = width == 1;
            Cluster.Page page = unlessRefused(() -> columns.search(range, isSmallest ? 0 : pageBytes));
            if (page == null) {
                needsMore = fallback.read(from, from + width);
                from += width;
                width *= 2; // arrays are seldom alone
                continue;
            }
            end = maxDoc(page);
            width = Math.min(width, end - from);
            if (isSmallest || page.maxBytes() <= pageBytes) {
                needsMore = emit(page);
                from += width;
            }
            width = scaled(width, pageBytes, page.maxBytes());
        }
    }

    boolean emit(Cluster.Page page) {
        return page.shards().stream()
                .allMatch(shard -> shard.getTablesList().stream().allMatch(sink));
    }

    static Cluster.@Nullable Page unlessRefused(Supplier<Cluster.Page> search) {
        try {
            return search.get();
        } catch (SearchException failure) {
            Pushdown.rethrowUnlessRefusal(failure);
            return null;
        }
    }

    static Query query(long from, long to) {
        DocRangeQuery.Builder range =
                DocRangeQuery.newBuilder().setFrom((int) from).setTo((int) Math.min(Integer.MAX_VALUE, to));
        return Query.newBuilder().setDocRange(range).build();
    }

    /** The width of the next page, after one of this width had so many bytes. */
    static long scaled(long width, long limit, long bytes) {
        return Math.max(1, (long) (width * Math.min(MAX_GROWTH, FILL * limit / Math.max(1, bytes))));
    }

    static int maxDoc(Cluster.Page page) {
        return page.shards().stream().mapToInt(ShardTables::getMaxDoc).max().orElse(0);
    }
}
