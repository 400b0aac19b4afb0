package io.diagon.sql.search;

import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.aggregation.TableAggregation.Measure;
import io.diagon.protocol.query.Program;
import io.diagon.protocol.query.Step;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.table.Encoding;
import io.diagon.sql.table.GroupBatch;
import io.diagon.sql.table.GroupColumn;
import io.diagon.sql.table.Totals;
import io.diagon.sql.value.Type;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelFieldCollation;
import org.jspecify.annotations.Nullable;

/** The keys and the aggregates that the shards compute. */
record GroupRequest(List<Key> keys, List<Metric> metrics) {
    /**
     * @param field a row is in the group of each of its values; null: the key is an expression or a part of one, and a
     *     shard refuses several values
     */
    record Key(
            Computation value, Encoding encoding, @Nullable Field field) {
        Key(Computation value, Type type, Encoding.Form form, @Nullable Field field) {
            this(value.withoutFactor(), new Encoding(type, form, value.factor()), field);
        }
    }

    /**
     * @param function one from {@code COUNT} to {@code PERCENTILE}. With an operand, {@code COUNT} counts its distinct
     *     values
     * @param encoding that of the operand
     * @param filter null: all rows of the group count
     */
    record Metric(
            Aggregate function,
            @Nullable Computation operand,
            Encoding encoding,
            double percent,
            @Nullable Computation filter) {
        static Metric ofRows(@Nullable Computation filter) {
            return new Metric(Aggregate.COUNT, null, new Encoding(Type.LONG, Encoding.Form.PLAIN, 1), 0, filter);
        }

        /** Whether the shards keep its distinct values. */
        boolean isDistinct() {
            return function == Aggregate.COUNT ? operand != null : function.compareTo(Aggregate.MAX) > 0;
        }
    }

    boolean hasDistinct() {
        return metrics.stream().anyMatch(Metric::isDistinct);
    }

    /** The total of the hits is then the whole answer, and the index often knows it. */
    boolean onlyCountsHits() {
        return keys.isEmpty() && metrics.stream().allMatch(metric -> metric.operand == null && metric.filter == null);
    }

    List<GroupColumn> keysOf(GroupBatch batch) {
        return IntStream.range(0, keys.size())
                .mapToObj(i -> batch.key(i, keys.get(i).encoding))
                .toList();
    }

    List<Totals> newTotals() {
        return metrics.stream()
                .map(metric -> Totals.of(metric.function, metric.encoding, metric.percent))
                .toList();
    }

    /** @param steps the beginning of the program; see {@link Computation#addTo} */
    TableAggregation.Builder toTable(SequencedMap<Step, Integer> steps) {
        TableAggregation.Builder table = TableAggregation.newBuilder().setIsGrouped(true);
        for (Key key : keys) {
            table.addKeys(TableAggregation.Key.newBuilder()
                    .setStep(key.value.addTo(steps))
                    .setEachValue(key.field != null));
        }
        for (Metric metric : metrics) {
            Measure.Builder measure = Measure.newBuilder()
                    .setFunction(
                            switch (metric.function) {
                                case COUNT -> metric.isDistinct() ? Measure.Function.DISTINCT : Measure.Function.COUNT;
                                case MIN -> Measure.Function.MIN;
                                case MAX -> Measure.Function.MAX;
                                case SUM, AVG -> Measure.Function.SUM;
                                default -> Measure.Function.FREQUENCIES;
                            });
            if (metric.operand != null) {
                measure.setStep(metric.operand.addTo(steps));
            }
            if (metric.filter != null) {
                measure.setFilter(metric.filter.addTo(steps));
            }
            table.addMeasures(measure);
        }
        return table.setProgram(Program.newBuilder().addAllSteps(steps.keySet()));
    }

    /**
     * Lets the shards leave out groups, if the order begins with a descending count or has only keys.
     *
     * @param order over the keys and then the metrics. It has all keys
     */
    void limit(TableAggregation.Builder table, List<RelFieldCollation> order, int limit) {
        int first = order.getFirst().getFieldIndex() - keys.size();
        boolean isByCount = first >= 0
                && metrics.get(first).function == Aggregate.COUNT
                && order.getFirst().direction.isDescending();
        if (isByCount) {
            table.setTopMeasure(first).setLimit(limit);
        }
        List<RelFieldCollation> rest = order.subList(isByCount ? 1 : 0, order.size());
        if (rest.stream().allMatch(key -> key.getFieldIndex() < keys.size())) {
            table.setLimit(limit);
            rest.forEach(key -> table.addOrder(order(key.getFieldIndex(), key)));
        }
    }

    static TableAggregation.Order.Builder order(int key, RelFieldCollation directions) {
        return TableAggregation.Order.newBuilder()
                .setKey(key)
                .setDescending(directions.direction.isDescending())
                .setNullsLast(directions.nullDirection != RelFieldCollation.NullDirection.FIRST);
    }
}
