package io.diagon.sql.search;

import io.diagon.dsl.Queries;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.CompositeAggregation;
import io.diagon.protocol.aggregation.CompositeValue;
import io.diagon.protocol.aggregation.FiltersPartial;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.StatsPartial;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.ClusterSettings;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Operator;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/**
 * Groups and aggregates in the engine. The groups are the buckets of a {@code composite} aggregation, which is exact and has pages.
 *
 * @param keys the first columns of a row
 */
public record GroupSearch(Search search, List<Field> keys, List<Metric> metrics) implements Operator {
    private static final int MAX_PAGE = 50_000;

    /** The first page is small, because a query with a limit may need no more. */
    private static final int FIRST_PAGE = 2000;

    /** A double holds all whole numbers up to this one. */
    private static final double MAX_EXACT = 0x1p53;

    /** The engine has computed whole numbers with doubles, and may have rounded. The query must run again without it. */
    public static final class Inexact extends RuntimeException {}

    /**
     * @param field null: it counts rows
     * @param filter null: all rows of the group count
     */
    record Metric(
            Aggregate function,
            @Nullable Field field,
            @Nullable Query filter) {}

    /**
     * Returns empty unless the engine can do all of the aggregation.
     *
     * @param columns the input of the aggregation, as expressions over the columns of the table
     */
    public static Optional<Operator> of(
            Search search, List<RexNode> columns, List<Integer> keyColumns, List<AggregateCall> calls) {
        List<Metric> metrics = calls.stream()
                .flatMap(call -> metric(search, columns, call).stream())
                .toList();
        if (metrics.size() < calls.size()) {
            return Optional.empty();
        }
        List<Field> keys = keyColumns.stream()
                .flatMap(column -> search.completeField(columns.get(column)).stream())
                .toList();
        return keys.size() < keyColumns.size() ? Optional.empty() : Optional.of(new GroupSearch(search, keys, metrics));
    }

    private static Optional<Metric> metric(Search search, List<RexNode> columns, AggregateCall call) {
        Aggregate function = Aggregate.find(call.getAggregation().getName()).orElse(Aggregate.SINGLE_VALUE);
        if (call.isDistinct() || function.compareTo(Aggregate.MAX) > 0) {
            return Optional.empty();
        }
        Optional<Query> filter =
                call.hasFilter() && columns.get(call.filterArg) instanceof RexCall isTrue && isTrue.isA(SqlKind.IS_TRUE)
                        ? new Conditions(search.table())
                                .translate(isTrue.getOperands().getFirst(), true)
                        : Optional.empty();
        if (call.hasFilter() && filter.isEmpty()) {
            return Optional.empty();
        }
        if (call.getArgList().isEmpty()) {
            return Optional.of(new Metric(function, null, filter.orElse(null)));
        }
        return search.completeField(columns.get(call.getArgList().getFirst())).flatMap(field -> {
            if (function == Aggregate.COUNT) {
                Query exists = Conditions.exists(field);
                return Optional.of(new Metric(
                        function,
                        null,
                        filter.map(query -> Queries.filtered(query, exists)).orElse(exists)));
            }
            boolean isExtreme = function == Aggregate.MIN || function == Aggregate.MAX;
            return field.type().isNumeric() || (field.type() == Type.TIMESTAMP && isExtreme)
                    ? Optional.of(new Metric(function, field, filter.orElse(null)))
                    : Optional.empty();
        });
    }

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        String indices = search.table().getName();
        if (keys.isEmpty()) {
            Cluster.Page page = execution.cluster().search(indices, body(0, List.of()), false);
            sink.test(row(List.of(), page.total(), page.aggregations()));
            return;
        }
        // Each filter is a bucket too.
        int maxSize = Math.clamp(
                ClusterSettings.MAX_BUCKETS.in(execution.cluster().state().settings()) / (1 + metrics.size()),
                1,
                MAX_PAGE);
        List<CompositeValue> after = List.of();
        for (int size = Math.min(FIRST_PAGE, maxSize); ; size = maxSize) {
            List<PartialAggregation> results = execution
                    .cluster()
                    .search(indices, body(size, after), false)
                    .aggregations();
            List<TermsPartial.Bucket> buckets = results.isEmpty()
                    ? List.of()
                    : results.getFirst().getTerms().getBucketsList();
            for (TermsPartial.Bucket bucket : buckets) {
                execution.nextRow();
                if (!sink.test(
                        row(bucket.getCompositeKeyList(), bucket.getDocCount(), bucket.getSubAggregationsList()))) {
                    return;
                }
            }
            if (buckets.size() < size) {
                return;
            }
            after = buckets.getLast().getCompositeKeyList();
        }
    }

    private SearchBody body(int size, List<CompositeValue> after) {
        List<Aggregation> aggregations = new ArrayList<>();
        for (Metric metric : metrics) {
            Aggregation.Builder aggregation = Aggregation.newBuilder().setName("metric " + aggregations.size());
            if (metric.filter != null) {
                aggregation.getFiltersBuilder().addFilters(metric.filter).setSingleBucketType("filter");
            }
            if (metric.field != null) {
                (metric.filter == null
                                ? aggregation
                                : aggregation.addSubAggregationsBuilder().setName("filtered"))
                        .setStats(source(metric.field));
            }
            if (metric.filter != null || metric.field != null) {
                aggregations.add(aggregation.build());
            }
        }
        SearchBody.Builder body = search.body(false);
        if (keys.isEmpty()) {
            body.getShardBuilder().setTrackTotalHitsUpTo(-1);
        } else {
            CompositeAggregation.Builder composite =
                    CompositeAggregation.newBuilder().setSize(size);
            keys.forEach(key -> composite
                    .addSourcesBuilder()
                    .setName("key " + composite.getSourcesCount())
                    .setMissingBucket(true)
                    .setTerms(source(key)));
            for (int i = 0; i < after.size(); i++) {
                Object value = value(after.get(i), keys.get(i).type());
                composite.addAfter(value == null ? Value.getDefaultInstance() : Conditions.value(value));
            }
            aggregations = List.of(Aggregation.newBuilder()
                    .setName("groups")
                    .setComposite(composite)
                    .addAllSubAggregations(aggregations)
                    .build());
        }
        body.addAllAggregations(aggregations).getShardBuilder().addAllAggregations(aggregations);
        return body.build();
    }

    private static ValueSource source(Field field) {
        return ValueSource.newBuilder()
                .setField(field.twin())
                .setFormat(field.type() == Type.TIMESTAMP ? "epoch_millis" : "")
                .build();
    }

    private static @Nullable Object value(CompositeValue value, Type type) {
        return switch (value.getKindCase()) {
            case STRING_VALUE -> value.getStringValue().toStringUtf8();
            case LONG_VALUE -> HitValues.ofLong(value.getLongValue(), type);
            case DOUBLE_VALUE -> value.getDoubleValue();
            default -> null;
        };
    }

    /** @param results none if no shard has answered */
    private Object[] row(List<CompositeValue> key, long documents, List<PartialAggregation> results) {
        Object[] row = new Object[keys.size() + metrics.size()];
        for (int i = 0; i < keys.size(); i++) {
            row[i] = value(key.get(i), keys.get(i).type());
        }
        Iterator<PartialAggregation> next = results.iterator();
        for (int i = 0; i < metrics.size(); i++) {
            Metric metric = metrics.get(i);
            boolean hasResult = (metric.filter != null || metric.field != null) && next.hasNext();
            PartialAggregation result = hasResult ? next.next() : PartialAggregation.getDefaultInstance();
            FiltersPartial filtered = result.getFilters();
            row[keys.size() + i] = metric.field != null
                    ? statistic(
                            metric.function,
                            metric.field.type(),
                            filtered.getSubAggregationsList().stream()
                                    .findFirst()
                                    .orElse(result)
                                    .getStats())
                    : (Object)
                            (metric.filter == null
                                    ? documents
                                    : filtered.getDocCountsList().stream()
                                            .findFirst()
                                            .orElse(0L));
        }
        return row;
    }

    private static @Nullable Object statistic(Aggregate function, Type type, StatsPartial stats) {
        if (stats.getCount() == 0 || function == Aggregate.AVG) {
            return stats.getCount() == 0 ? null : stats.getSum() / stats.getCount();
        }
        double value = function == Aggregate.SUM
                ? stats.getSum()
                : function == Aggregate.MIN ? stats.getMin() : stats.getMax();
        if (type == Type.FLOAT || type == Type.DOUBLE) {
            return value;
        }
        double largest = function == Aggregate.SUM
                ? stats.getCount() * Math.max(-stats.getMin(), stats.getMax())
                : Math.abs(value);
        if (largest >= MAX_EXACT) {
            throw new Inexact();
        }
        return HitValues.ofLong((long) value, type);
    }

    @Override
    public Map<String, Object> describe() {
        return search.describe(body(FIRST_PAGE, List.of()));
    }

    @Override
    public List<Operator> inputs() {
        return List.of();
    }
}
