package io.diagon.sql.search;

import io.diagon.memory.RequestMemory;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.aggregation.TableAggregation.Measure;
import io.diagon.protocol.aggregation.TableAggregation.Partition;
import io.diagon.protocol.query.DocListQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.Step;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Operator;
import io.diagon.sql.table.Encoding;
import io.diagon.sql.table.FirstDocuments;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rex.RexFieldCollation;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableIntList;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first rows of each group in the engine. The shards return only the order and the document of their first
 * rows. A scan then reads those that are first among all shards. Immutable.
 */
public final class FirstRowsSearch {
    /** A partition cannot divide the rows of one group. */
    public static final int MAX_ROWS = 10_000;

    private final TableAggregation request;
    private final List<RelFieldCollation> order;
    private final boolean hasFinerGroups;
    private final @Nullable Query exempt;

    private FirstRowsSearch(
            TableAggregation request, List<RelFieldCollation> order, boolean hasFinerGroups, @Nullable Query exempt) {
        this.request = request;
        this.order = order;
        this.hasFinerGroups = hasFinerGroups;
        this.exempt = exempt;
    }

    /**
     * Returns empty if the coordinator has to read all rows. All expressions are over the columns of the table.
     *
     * @param conditions of the rows, beside those of the search
     * @param exemption holds for the groups that keep all their rows
     */
    public static Optional<FirstRowsSearch> plan(
            Search search,
            List<RexNode> conditions,
            List<RexNode> keys,
            List<RexFieldCollation> order,
            int rows,
            RexNode exemption) {
        List<RexNode> read = new ArrayList<>(conditions);
        read.addAll(keys);
        order.forEach(key -> read.add(key.left));
        Query exempt = exemption.isAlwaysFalse()
                ? null
                : new Conditions(search).translate(exemption, true).orElse(null);
        if (search.pushdown() == Pushdown.NONE
                || !search.table().isUpgraded()
                || (order.size() + 1L) * Long.BYTES * rows > search.table().maxBytesOfAShard()
                || (exempt == null && !exemption.isAlwaysFalse())
                || RelOptUtil.InputFinder.bits(read, null).stream()
                        .anyMatch(i -> search.table().fields().get(i).origin() == Field.Origin.SOURCE_WITH_NULLS)
                || !(new GroupPlanner(search, keys)
                                .plan(conditions, ImmutableIntList.identity(keys.size()), List.of())
                                .orElse(null)
                        instanceof GroupSearch groups)) {
            return Optional.empty();
        }
        SequencedMap<Step, Integer> steps = new LinkedHashMap<>();
        Measure.Builder first =
                Measure.newBuilder().setFunction(Measure.Function.FIRST).setRows(rows);
        List<RelFieldCollation> lists = new ArrayList<>();
        for (RexFieldCollation key : order) {
            Computation value = search.orderedAddress(key.left)
                    .map(Computations::of)
                    .orElseGet(() -> new Computations(search).of(key.left));
            if (!value.isSupported() || search.form(key.left) == Encoding.Form.IP) {
                return Optional.empty();
            }
            lists.add(new RelFieldCollation(lists.size(), key.getDirection(), key.getNullDirection()));
            first.addOrder(GroupRequest.order(value.addTo(steps), lists.getLast()));
        }
        TableAggregation.Builder table = groups.request()
                .toTable(steps)
                .addMeasures(first)
                .setMaxBytes(search.table().maxBytesOfAShard())
                .setIsSorted(search.table().shards() > 1);
        // An array is one partition of a window, so a shard refuses several values.
        table.getKeysBuilderList().forEach(TableAggregation.Key.Builder::clearEachValue);
        return Optional.of(new FirstRowsSearch(table.build(), lists, groups.regrouping() != null, exempt));
    }

    /** Otherwise a group may have more rows than it needs, such as the first ones of each host for lower(host). */
    public boolean hasOneRowOfEachGroup() {
        return request.getMeasures(0).getRows() == 1 && !hasFinerGroups && exempt == null;
    }

    /** Returns a scan of only the first rows. It ignores the sort of the search. */
    public Operator narrow(Scan scan) {
        Search all = scan.search();
        return new FirstRowsScan(
                new Search(all.table(), all.pushdown(), all.filters(), all.scored(), List.of(), all.limit()),
                scan.columns());
    }

    private final class FirstRowsScan implements Operator {
        private final Search search;
        private final List<Field> columns;
        private final PartitionReader partitions;

        FirstRowsScan(Search search, List<Field> columns) {
            this.search = search;
            this.columns = columns;
            partitions = new PartitionReader(exempt == null ? search : search.filtered(Conditions.not(exempt)));
        }

        @Override
        public void run(Execution execution, Predicate<Object[]> sink) {
            partitions.pin();
            Deque<Partition> unread = new ArrayDeque<>(List.of(PartitionReader.ALL));
            Query unreadExempt = exempt;
            boolean[] needsMore = {true};
            while (needsMore[0] && !unread.isEmpty()) {
                List<DocListQuery> queries = readNext(unread, execution);
                try (RequestMemory memory = execution.cluster().memory().part()) {
                    queries.forEach(query -> memory.add(query.getSerializedSize(), "first rows"));
                    for (int i = 0; needsMore[0] && i < queries.size(); i++) {
                        Query first =
                                Query.newBuilder().setDocList(queries.get(i)).build();
                        Query rows = unreadExempt == null ? first : Conditions.any(List.of(first, unreadExempt));
                        unreadExempt = null;
                        new Scan(search.filtered(rows), columns).run(execution, row -> needsMore[0] = sink.test(row));
                    }
                }
            }
        }

        /** Returns the documents of the next partition, or replaces it by its parts. */
        private List<DocListQuery> readNext(Deque<Partition> unread, Execution execution) {
            TableAggregation.Builder table = request.toBuilder().setPartition(unread.pop());
            Cluster.Page page = partitions.read(table);
            if (PartitionReader.fits(table, page)) {
                return new FirstDocuments(order, request.getMeasures(0).getRows(), execution).merge(table, page);
            }
            partitions.divide(table, page, table.getPartition()).forEach(unread::push);
            return List.of();
        }

        @Override
        public Map<String, Object> describe() {
            return search.describe(partitions.search().body(request.toBuilder()).build());
        }
    }
}
