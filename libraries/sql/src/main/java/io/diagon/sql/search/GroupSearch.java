package io.diagon.sql.search;

import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Operator;
import io.diagon.sql.run.Sort;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelFieldCollation;
import org.jspecify.annotations.Nullable;

/**
 * Groups and aggregates in the engine, exactly. A row has the keys and then the aggregates. {@link GroupMerge} runs it.
 *
 * @param regrouping null: the keys of the engine are those of the query
 * @param order with {@code limit}: only so many first groups are needed
 */
record GroupSearch(
        Search search, GroupRequest request, @Nullable Regrouping regrouping, List<RelFieldCollation> order, int limit)
        implements Operator {
    /** For a higher limit, all groups go to the sort, which needs no heap for them. */
    private static final int MAX_LIMIT = 100_000;

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        if (onlyCountsHits()) {
            long total = execution
                    .cluster()
                    .search(search.table().getName(), search.countBody(), false)
                    .total();
            boolean _ = sink.test(
                    Collections.nCopies(request.metrics().size(), total).toArray());
        } else {
            new GroupMerge(this, execution, sink).read(PartitionReader.ALL);
        }
    }

    private boolean onlyCountsHits() {
        return regrouping == null && request.onlyCountsHits();
    }

    /** Equal groups are in the order of their keys, as in OpenSearch. */
    List<RelFieldCollation> totalOrder() {
        int keys =
                regrouping == null ? request.keys().size() : regrouping.keys().size();
        return Stream.concat(order.stream(), IntStream.range(0, keys).mapToObj(Sort::ascending))
                .toList();
    }

    /** The first request. */
    TableAggregation.Builder table() {
        TableAggregation.Builder table = request.toTable(new LinkedHashMap<>())
                .setMaxBytes(search.table().maxBytesOfAShard())
                .setIsFinal(regrouping == null && search.table().shards() == 1);
        if (regrouping == null && search.table().isUpgraded()) {
            table.setIsSorted(!table.getIsFinal());
            if (request.hasDistinct()) {
                table.setGroupPartition(PartitionReader.ALL);
            }
        }
        if (regrouping == null && limit < Integer.MAX_VALUE && !request.keys().isEmpty()) {
            request.limit(table, totalOrder(), limit);
        }
        return table;
    }

    @Override
    public Operator limitedTo(List<RelFieldCollation> keys, int rows) {
        return rows > MAX_LIMIT ? this : new GroupSearch(search, request, regrouping, keys, Math.max(1, rows));
    }

    @Override
    public Operator narrowedTo(int column, Collection<Object> values) {
        Field field = regrouping == null
                        && limit == Integer.MAX_VALUE
                        && column < request.keys().size()
                ? request.keys().get(column).field()
                : null;
        return field == null ? this : new GroupSearch(search.narrowedTo(field, values), request, null, order, limit);
    }

    @Override
    public Map<String, Object> describe() {
        Map<String, Object> description = new HashMap<>(search.describe(
                onlyCountsHits() ? search.countBody() : search.body(table()).build()));
        if (regrouping != null) {
            description.put("keys of the coordinator", regrouping.keys().toString());
            description.put(
                    "condition of the coordinator", regrouping.condition().toString());
        }
        return description;
    }
}
