package io.diagon.sql.search;

import io.diagon.protocol.aggregation.Table;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.query.Program;
import io.diagon.protocol.query.Step;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.table.ShardColumn;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * Reads many rows as columns, which takes neither a hit nor a fetch for each. If they do not fit into one response, it
 * reads ranges of documents in a point in time. The rows of each shard keep their order. If a source has an array, the
 * remaining rows come as hits.
 */
record ColumnPages(Search search, List<Field> columns) {
    /** The first page is smaller, because a query with a limit may need no more. */
    private static final int FIRST_SHARE = 16;

    private static final int LATER_SHARE = 4;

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
        DocRanges ranges = new DocRanges(
                (range, maxBytes) -> read(search.filtered(range), table.setMaxBytes(maxBytes)),
                rows -> emit(rows, execution, sink),
                (from, _) -> {
                    new Scan(search.filtered(DocRanges.query(from, Integer.MAX_VALUE)), columns)
                            .readHits(execution, sink);
                    return false;
                });
        Cluster.Page all = DocRanges.unlessRefused(() -> read(search, table));
        if (all == null) {
            new Scan(search, columns).readHits(execution, sink);
        } else if (all.maxBytes() <= table.getMaxBytes()) {
            ranges.emit(all);
        } else {
            execution.cluster().pin(search.table().getName());
            ranges.read(
                    DocRanges.scaled(DocRanges.maxDoc(all), table.getMaxBytes(), all.maxBytes()),
                    search.table().maxBytesOfAShard() / LATER_SHARE);
        }
    }

    private static Cluster.Page read(Search rows, TableAggregation.Builder table) {
        return rows.table()
                .cluster()
                .search(rows.table().getName(), rows.body(table).build(), false);
    }

    private boolean emit(Table table, Execution execution, Predicate<Object[]> sink) {
        ShardColumn[] readers = new ShardColumn[columns.size()];
        Arrays.setAll(
                readers,
                i -> new ShardColumn(table.getColumns(i), columns.get(i).encoding()));
        for (int position = 0; position < table.getRows(); position++) {
            execution.step();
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
