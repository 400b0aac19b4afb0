package io.diagon.sql.search;

import io.diagon.memory.RequestMemory;
import io.diagon.protocol.aggregation.ShardTables;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.aggregation.TableAggregation.Partition;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.HashAggregate;
import io.diagon.sql.table.GroupBatch;
import io.diagon.sql.table.GroupColumn;
import io.diagon.sql.table.GroupOrder;
import io.diagon.sql.table.GroupPage;
import io.diagon.sql.table.TopGroups;
import io.diagon.sql.table.Totals;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** One run of a {@link GroupSearch}. It passes the groups on batch by batch, and keeps only those of a limit. */
final class GroupMerge {
    /** Of a group in {@link KeptGroups}. */
    private static final int KEPT_BYTES = 200;

    private final GroupSearch plan;
    private final Execution execution;
    private final Predicate<Object[]> sink;
    private final PartitionReader partitions;
    private final TableAggregation.Builder table;

    GroupMerge(GroupSearch plan, Execution execution, Predicate<Object[]> sink) {
        this.plan = plan;
        this.execution = execution;
        this.sink = sink;
        partitions = new PartitionReader(plan.search());
        table = plan.table();
    }

    /** Like the other methods, it returns false when the sink needs no more rows. */
    boolean read(Partition hashes) {
        if (table.hasGroupPartition()) {
            table.setGroupPartition(hashes);
        } else if (!hashes.equals(PartitionReader.ALL)) {
            table.setPartition(hashes);
        }
        Cluster.Page response = partitions.read(table);
        if (plan.regrouping() != null) {
            return emitKept(response);
        } else if (!PartitionReader.fits(table, response)) {
            return dividesGroups(response)
                    ? partitions.divide(table, response, hashes).allMatch(this::read)
                    : emitKept(response);
        }
        GroupPage page = new GroupPage(response.shards(), table, response.memory());
        if (plan.limit() == Integer.MAX_VALUE) {
            return page.forEachBatch(batch -> emit(columns(batch), size(batch)));
        }
        TopGroups top = new TopGroups(plan.order(), plan.totalOrder(), plan.limit(), execution, response.memory());
        int counts = table.getKeysCount() + table.getTopMeasure();
        long[] maxIncomplete = {-1};
        page.forEachBatch(batch -> {
            List<GroupColumn> columns = columns(batch);
            top.add(columns, size(batch));
            if (table.hasTopMeasure()) {
                maxIncomplete[0] = Math.max(maxIncomplete[0], batch.maxIncompleteCount(columns.get(counts)));
            }
            return true;
        });
        List<Object[]> rows = top.rows();
        if (maxIncomplete[0] >= 0 && maxIncomplete[0] >= (Long) rows.getLast()[counts]) {
            table.clearLimit();
            return read(hashes);
        }
        return rows.stream().allMatch(this::emit);
    }

    /** Otherwise partitions divide the distinct values, because the groups are few enough to keep. */
    private boolean dividesGroups(Cluster.Page response) {
        double groups = response.shards().stream()
                .mapToLong(ShardTables::getGroups)
                .average()
                .orElse(0);
        boolean needsKeyOrder =
                table.getGroupPartition().equals(PartitionReader.ALL) && groups <= HashAggregate.MAX_SORTED_GROUPS;
        return !plan.request().hasDistinct()
                || (table.hasGroupPartition() && !needsKeyOrder && groups * KEPT_BYTES > table.getMaxBytes());
    }

    private int size(GroupBatch batch) {
        return table.getKeysCount() == 0 ? 1 : batch.size();
    }

    private List<GroupColumn> columns(GroupBatch batch) {
        List<GroupColumn> columns = new ArrayList<>(plan.request().keysOf(batch));
        int column = columns.size();
        for (Totals totals : plan.request().newTotals()) {
            execution.step();
            totals.grow(size(batch), batch.memory());
            totals.merge(batch, column, batch.groupOfEachRow(), batch.memory());
            column += totals.width();
            columns.add(totals);
        }
        return columns;
    }

    private boolean emitKept(Cluster.Page response) {
        try (RequestMemory memory = execution.cluster().memory().part()) {
            KeptGroups kept = new KeptGroups(plan, execution, memory.inSteps());
            kept.add(table.clone().clearLimit(), response);
            return emit(kept.columns(), kept.size());
        }
    }

    private boolean emit(List<GroupColumn> columns, int count) {
        IntStream groups = IntStream.range(0, count);
        if (plan.limit() < Integer.MAX_VALUE || count <= HashAggregate.MAX_SORTED_GROUPS) {
            groups = IntStream.of(new GroupOrder(columns, plan.totalOrder(), execution).first(plan.limit(), groups));
        }
        return groups.allMatch(group -> emit(GroupColumn.row(columns, group)));
    }

    private boolean emit(Object[] row) {
        execution.step();
        return sink.test(row);
    }
}
