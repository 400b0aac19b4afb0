package io.diagon.sql.search;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.aggregation.TableAggregation.Partition;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.HashAggregate;
import io.diagon.sql.table.GroupColumn;
import io.diagon.sql.table.GroupOrder;
import io.diagon.sql.table.GroupPage;
import io.diagon.sql.table.Totals;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a {@link GroupSearch}. Mostly one search has all groups. If a shard has too many, the hashes of the keys
 * are divided into partitions, and each gets a search of its own. That reads the matches again, but bounds the memory
 * of shards and coordinator.
 */
final class GroupMerge {
    private static final Partition ALL_HASHES =
            Partition.newBuilder().setTo(1L << Integer.SIZE).build();
    private static final int MAX_PARTS = 64;

    private final GroupSearch plan;
    private final Execution execution;
    private final Predicate<Object[]> sink;
    private final TableAggregation.Builder table;

    /** Null while each group is in one page. Then a page is passed on and forgotten. */
    private Regrouping.@Nullable Groups kept;

    private final List<Totals> keptTotals;
    private boolean isFirstPage = true;

    GroupMerge(GroupSearch plan, Execution execution, Predicate<Object[]> sink) {
        this.plan = plan;
        this.execution = execution;
        this.sink = sink;
        table = plan.table();
        kept = plan.regrouping() == null ? null : plan.regrouping().new Groups(execution);
        keptTotals = newTotals();
    }

    void run() {
        if (read(ALL_HASHES) && kept != null) {
            List<GroupColumn> columns = concat(kept.columns(), keptTotals);
            emit(columns, select(columns, kept.size()));
        }
    }

    /** Returns false when the sink needs no more rows. */
    private boolean read(Partition hashes) {
        if (!hashes.equals(ALL_HASHES)) {
            table.setPartition(hashes);
        }
        Cluster.Page response = execution
                .cluster()
                .search(
                        plan.search().table().getName(),
                        plan.search().body(table).build(),
                        false);
        if (table.getIsFinal() && response.shards().size() > 1) {
            throw Pushdown.refusal("the indices have changed during the query");
        }
        if (response.maxBytes() > table.getMaxBytes()) {
            return readParts(hashes, Math.min(MAX_PARTS, 1 + response.maxBytes() * 5 / 4 / table.getMaxBytes()));
        }
        List<GroupRequest.Key> specs = plan.request().keys();
        GroupPage page = new GroupPage(response.shards(), specs.size(), response.memory());
        List<GroupColumn> keys = IntStream.range(0, specs.size())
                .mapToObj(i -> page.key(i, specs.get(i).encoding()))
                .toList();
        if (kept != null) {
            add(keptTotals, page, kept.add(page, keys), kept.size(), execution.memory());
            isFirstPage = false;
            return true;
        }
        List<Totals> totals = newTotals();
        int count = keys.isEmpty() ? 1 : page.size();
        add(totals, page, page.groupOfEachRow(), count, response.memory());
        List<GroupColumn> columns = concat(keys, totals);
        int[] groups = select(columns, count);
        if (table.hasTopMeasure()
                && count > 0
                && !page.isCompleteUpTo(groups[groups.length - 1], totals.get(table.getTopMeasure()))) {
            table.clearLimit();
            return read(hashes);
        }
        return emit(columns, groups);
    }

    private boolean readParts(Partition hashes, long parts) {
        long width = hashes.getTo() - hashes.getFrom();
        if (width < parts) {
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "[request] Data too large, the groups of a shard exceed [" + table.getMaxBytes() + "] bytes");
        }
        execution.cluster().pin(plan.search().table().getName());
        if (kept == null && plan.request().hasDistinct()) {
            kept = Regrouping.ofSameKeys(plan.request()).new Groups(execution);
            table.clearLimit();
        }
        return LongStream.range(0, parts)
                .allMatch(i -> read(Partition.newBuilder()
                        .setFrom(hashes.getFrom() + width * i / parts)
                        .setTo(hashes.getFrom() + width * (i + 1) / parts)
                        .build()));
    }

    private List<Totals> newTotals() {
        return plan.request().metrics().stream()
                .map(metric -> Totals.of(metric.function(), metric.encoding(), metric.percent()))
                .toList();
    }

    /** Partitions of distinct values each have all rows, so only the first page counts for the other aggregates. */
    private void add(List<Totals> totals, GroupPage page, int[] groups, int count, MemoryAccount memory) {
        int column = plan.request().keys().size();
        boolean hasNewRows = isFirstPage || !plan.request().hasDistinct();
        for (int i = 0; i < totals.size(); i++) {
            execution.step();
            totals.get(i).grow(count, memory);
            if (hasNewRows || plan.request().metrics().get(i).isDistinct()) {
                totals.get(i).merge(page, column, groups, memory);
            }
            column += totals.get(i).width();
        }
    }

    private static List<GroupColumn> concat(List<GroupColumn> keys, List<Totals> totals) {
        return Stream.concat(keys.stream(), totals.stream()).toList();
    }

    private int[] select(List<GroupColumn> columns, int count) {
        return plan.limit() == Integer.MAX_VALUE && count > HashAggregate.MAX_SORTED_GROUPS
                ? IntStream.range(0, count).toArray()
                : new GroupOrder(columns, plan.totalOrder(), execution).first(plan.limit(), count);
    }

    private boolean emit(List<GroupColumn> columns, int[] groups) {
        for (int group : groups) {
            execution.nextRow();
            if (!sink.test(GroupColumn.row(columns, group))) {
                return false;
            }
        }
        return true;
    }
}
