package io.diagon.sql.search;

import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.ShardTables;
import io.diagon.protocol.aggregation.Table;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.query.DocRangeQuery;
import io.diagon.protocol.query.Program;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.Step;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.table.ShardColumn;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads many rows as columns, which takes neither a hit nor a fetch for each. If they do not fit into one response, it
 * reads ranges of documents in a point in time. The rows of each shard keep their order. If a source has an array, the
 * remaining rows come as hits.
 */
record ColumnPages(Search search, List<Field> columns) {
    /** The first page is smaller, because a query with a limit may need no more. */
    private static final int FIRST_SHARE = 16;

    private static final int LATER_SHARE = 4;
    private static final double MAX_GROWTH = 4;

    /** A range is chosen to fill this much of a page, because the next documents may have more matches. */
    private static final double FILL = 0.7;

    TableAggregation.Builder table() {
        return tableOf(columns).setMaxBytes(search.table().maxBytesOfAShard() / FIRST_SHARE);
    }

    static TableAggregation.Builder tableOf(List<Field> columns) {
        SequencedMap<Step, Integer> steps = new LinkedHashMap<>();
        TableAggregation.Builder table = TableAggregation.newBuilder();
        // An array of the source has an order and duplicates, which its column lacks. So a shard refuses it.
        columns.forEach(field -> table.addKeysBuilder()
                .setStep(Computations.of(field).addTo(steps))
                .setEachValue(field.origin() == Field.Origin.DOC_VALUES
                        && field.copiedFrom().isEmpty()));
        return table.setProgram(Program.newBuilder().addAllSteps(steps.keySet()));
    }

    void run(Execution execution, Predicate<Object[]> sink) {
        TableAggregation.Builder table = table();
        Cluster.Page all = read(search, table);
        if (all == null) {
            new Scan(search, columns).readHits(execution, sink);
            return;
        } else if (all.maxBytes() <= table.getMaxBytes()) {
            emit(all, execution, sink);
            return;
        }
        execution.cluster().pin(search.table().getName());
        long width = scaled(maxDoc(all), table.getMaxBytes(), all.maxBytes());
        long limit = search.table().maxBytesOfAShard() / LATER_SHARE;
        for (long from = 0, end = 1; from < end; ) {
            Cluster.Page page = read(range(from, from + width), table.setMaxBytes(width == 1 ? 0 : limit));
            if (page == null) {
                new Scan(range(from, Integer.MAX_VALUE), columns).readHits(execution, sink);
                return;
            } else if (width == 1 || page.maxBytes() <= limit) {
                from += width;
                end = emit(page, execution, sink) ? maxDoc(page) : 0;
            }
            width = scaled(width, limit, page.maxBytes());
        }
    }

    private Search range(long from, long to) {
        return search.filtered(docRange(from, to));
    }

    static Query docRange(long from, long to) {
        DocRangeQuery.Builder range =
                DocRangeQuery.newBuilder().setFrom((int) from).setTo((int) Math.min(Integer.MAX_VALUE, to));
        return Query.newBuilder().setDocRange(range).build();
    }

    /** Returns null if a shard refuses the search. */
    private static Cluster.@Nullable Page read(Search rows, TableAggregation.Builder table) {
        try {
            return rows.table()
                    .cluster()
                    .search(rows.table().getName(), rows.body(table).build(), false);
        } catch (SearchException failure) {
            Pushdown.rethrowUnlessRefusal(failure);
            return null;
        }
    }

    static long scaled(long width, long limit, long bytes) {
        return Math.max(1, (long) (width * Math.min(MAX_GROWTH, FILL * limit / Math.max(1, bytes))));
    }

    static int maxDoc(Cluster.Page page) {
        return page.shards().stream().mapToInt(ShardTables::getMaxDoc).max().orElse(0);
    }

    private boolean emit(Cluster.Page page, Execution execution, Predicate<Object[]> sink) {
        return page.shards().stream()
                .allMatch(shard -> shard.getTablesList().stream().allMatch(table -> emit(table, execution, sink)));
    }

    private boolean emit(Table table, Execution execution, Predicate<Object[]> sink) {
        ShardColumn[] readers = new ShardColumn[columns.size()];
        Arrays.setAll(
                readers,
                i -> new ShardColumn(table.getColumns(i), columns.get(i).encoding()));
        for (int position = 0; position < table.getRows(); position++) {
            execution.nextRow();
            Object[] row = new Object[readers.length];
            for (int i = 0; i < row.length; i++) {
                row[i] = readers[i].get(position);
            }
            if (!sink.test(row)) {
                return false;
            }
        }
        return true;
    }
}
