package io.diagon.spark;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownLimit;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.connector.read.SupportsPushDownV2Filters;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;

/** Opens the point in time of a scan, and takes the columns, filters and limit that Spark pushes down. */
final class IndexScanBuilder
        implements SupportsPushDownRequiredColumns, SupportsPushDownV2Filters, SupportsPushDownLimit {
    private final Options options;
    private final PointInTime pointInTime;
    private final Map<String, Column> columns = new HashMap<>();
    private final List<Predicate> pushed = new ArrayList<>();
    private final List<Object> queries = new ArrayList<>();
    private StructType schema;
    private int limit = IndexScan.NO_LIMIT;

    IndexScanBuilder(Options options, StructType schema) {
        this.options = options;
        this.schema = schema;
        queries.add(options.query());
        pointInTime = PointInTime.open(options);
        // The schema may be the user's, or older than an index of the pattern.
        for (Column column : ExportRequest.of(options, pointInTime, schema).readColumns()) {
            DataType expected = schema.apply(column.name()).dataType();
            if (!column.type().equals(expected)) {
                throw new IllegalArgumentException("the column [%s] is [%s] in the index, but [%s] in the schema"
                        .formatted(column.name(), column.type().sql(), expected.sql()));
            }
            columns.put(column.name(), column);
        }
    }

    @Override
    public void pruneColumns(StructType required) {
        schema = required;
    }

    @Override
    public Predicate[] pushPredicates(Predicate[] predicates) {
        if (!options.pushesFilters()) {
            return predicates;
        }
        List<Predicate> left = new ArrayList<>();
        for (Predicate predicate : predicates) {
            Optional<Object> query = new FilterTranslator(columns).translate(predicate);
            query.ifPresent(queries::add);
            (query.isPresent() ? pushed : left).add(predicate);
        }
        return left.toArray(Predicate[]::new);
    }

    @Override
    public Predicate[] pushedPredicates() {
        return pushed.toArray(Predicate[]::new);
    }

    /** Each slice gets the limit, and Spark applies it again to their sum. */
    @Override
    public boolean pushLimit(int rows) {
        limit = rows;
        return true;
    }

    @Override
    public Scan build() {
        return new IndexScan(
                options,
                pointInTime,
                schema,
                Client.JSON.valueToTree(FilterTranslator.bool("filter", queries.toArray())),
                limit);
    }
}
