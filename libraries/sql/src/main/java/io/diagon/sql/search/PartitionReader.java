package io.diagon.sql.search;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.aggregation.TableAggregation.Partition;
import io.diagon.sql.run.Cluster;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Mostly one search has all groups. If a shard has too many, the hashes of the keys or of the distinct values are
 * divided into partitions, and each gets a search of its own. That reads the matches again, but bounds the memory of
 * shards and coordinator.
 */
record PartitionReader(Search search) {
    static final Partition ALL =
            Partition.newBuilder().setTo(1L << Integer.SIZE).build();
    private static final int MAX_PARTS = 64;

    Cluster.Page read(TableAggregation.Builder table) {
        Cluster.Page page = search.table()
                .cluster()
                .search(search.table().getName(), search.body(table).build(), false);
        if (table.getIsFinal() && page.shards().size() > 1) {
            throw Pushdown.refusal("the indices have changed during the query");
        }
        return page;
    }

    static boolean fits(TableAggregation.Builder table, Cluster.Page page) {
        return page.maxBytes() <= table.getMaxBytes();
    }

    /** Returns the parts of the hashes of a page that does not fit. Later searches read one point in time. */
    Stream<Partition> divide(TableAggregation.Builder table, Cluster.Page page, Partition hashes) {
        long parts = Math.min(MAX_PARTS, 1 + page.maxBytes() * 5 / 4 / table.getMaxBytes());
        long width = hashes.getTo() - hashes.getFrom();
        if (width < parts) {
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "[request] Data too large, the groups of a shard exceed [" + table.getMaxBytes() + "] bytes");
        }
        pin();
        return LongStream.range(0, parts)
                .mapToObj(i -> Partition.newBuilder()
                        .setFrom(hashes.getFrom() + width * i / parts)
                        .setTo(hashes.getFrom() + width * (i + 1) / parts)
                        .build());
    }

    void pin() {
        search.table().cluster().pin(search.table().getName());
    }
}
