package io.diagon.sql.search;

import com.google.protobuf.ByteString;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.aggregation.TableAggregation.Measure;
import io.diagon.protocol.aggregation.TableAggregation.Partition;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.table.Counts;
import io.diagon.sql.table.GroupBatch;
import io.diagon.sql.table.GroupColumn;
import io.diagon.sql.table.GroupPage;
import io.diagon.sql.table.Totals;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Groups that take their rows from several pages: those of a {@link Regrouping}, and a few groups with many distinct
 * values. Not thread-safe.
 */
final class KeptGroups {
    private final GroupSearch plan;
    private final PartitionReader partitions;
    private final Execution execution;
    private final MemoryAccount memory;
    private final Regrouping.Groups groups;
    private final List<Totals> totals;
    private boolean isFirstPage = true;

    KeptGroups(GroupSearch plan, Execution execution, MemoryAccount memory) {
        this.plan = plan;
        this.execution = execution;
        this.memory = memory;
        partitions = new PartitionReader(plan.search());
        Regrouping regrouping = plan.regrouping() == null ? Regrouping.ofSameKeys(plan.request()) : plan.regrouping();
        groups = regrouping.new Groups(execution, memory);
        totals = plan.request().newTotals();
    }

    int size() {
        return groups.size();
    }

    List<GroupColumn> columns() {
        return Stream.concat(groups.columns().stream(), totals.stream()).toList();
    }

    /** Adds the response to a request, or its partitions if it does not fit. */
    void add(TableAggregation.Builder table, Cluster.Page page) {
        add(table, page, IntStream.range(0, totals.size()).boxed().toList()).forEach(this::read);
    }

    /** @param metrics for each measure of the table, its position in the plan */
    private record Request(TableAggregation.Builder table, List<Integer> metrics) {}

    private void read(Request request) {
        add(request.table, partitions.read(request.table), request.metrics).forEach(this::read);
    }

    /** Returns the requests for what the page lacks. */
    private List<Request> add(TableAggregation.Builder table, Cluster.Page page, List<Integer> metrics) {
        if (!PartitionReader.fits(table, page)) {
            return smaller(table, page).map(each -> new Request(each, metrics)).toList();
        }
        GroupBatch batch = new GroupPage(page.shards(), table, page.memory()).whole();
        int[] owners = groups.add(batch, plan.request().keysOf(batch));
        // Partitions of distinct values each have all rows, so only the first page counts for the other aggregates.
        boolean hasNewRows = isFirstPage || !plan.request().hasDistinct();
        isFirstPage = false;
        List<Request> missing = new ArrayList<>();
        for (int i = 0, column = table.getKeysCount(); i < metrics.size(); i++) {
            execution.step();
            Totals own = totals.get(metrics.get(i));
            own.grow(size(), memory);
            if (table.getMeasures(i).getAsHashes()) {
                ByteString filter = ((Counts) own).mergeHashes(batch, column, owners);
                if (!filter.isEmpty()) {
                    Measure.Builder texts =
                            table.getMeasures(i).toBuilder().clearAsHashes().setHashFilter(filter);
                    missing.add(new Request(table.clone().clearMeasures().addMeasures(texts), List.of(metrics.get(i))));
                }
            } else if (hasNewRows
                    || plan.request().metrics().get(metrics.get(i)).isDistinct()) {
                own.merge(batch, column, owners, memory);
            }
            column += own.width();
        }
        return missing;
    }

    /** Texts that rarely repeat come as hashes. If that is not enough, partitions follow. */
    private Stream<TableAggregation.Builder> smaller(TableAggregation.Builder table, Cluster.Page page) {
        Partition hashes = table.hasPartition() ? table.getPartition() : PartitionReader.ALL;
        List<Integer> unique = page.shards().stream()
                .flatMap(shard -> shard.getUniqueMeasuresList().stream())
                .toList();
        if (unique.isEmpty() || !plan.search().table().isUpgraded()) {
            return partitions
                    .divide(table, page, hashes)
                    .map(part -> table.clone().setPartition(part));
        }
        partitions.pin();
        TableAggregation.Builder hashed = table.clone().setPartition(hashes);
        unique.forEach(measure -> hashed.getMeasuresBuilder(measure).setAsHashes(true));
        return Stream.of(hashed);
    }
}
