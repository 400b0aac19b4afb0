package io.diagon.sql.search;

import com.google.protobuf.TextFormat;
import io.diagon.dsl.Queries;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.TableAggregation;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.Step;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SortField;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.table.Encoding;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * The part of a plan that the engine does for one table.
 *
 * @param scored the conditions of relevance functions
 * @param limit only this many first rows are needed
 */
public record Search(
        IndexTable table, Pushdown pushdown, List<Query> filters, List<Query> scored, List<SortField> sort, int limit) {
    /** Returns empty if the engine cannot give exactly the rows for which the condition is true. */
    public Optional<Search> where(RexNode condition) {
        if (pushdown == Pushdown.NONE && !Relevance.isIn(condition)) {
            return Optional.empty();
        }
        return new Conditions(this)
                .translate(condition, true)
                .or(() -> Optional.of(new Computations(this).condition(condition))
                        .filter(Computation::isSupported)
                        .map(holds -> Query.newBuilder()
                                .setComputed(holds.toProgram())
                                .build()))
                .map(query -> Relevance.isIn(condition)
                        ? new Search(table, pushdown, filters, with(scored, query), sort, limit)
                        : filtered(query));
    }

    /** May leave out the rows whose field has none of these values. */
    Search narrowedTo(Field field, Collection<Object> values) {
        return table.mayHaveMasked(values)
                ? this
                : new Conditions(this)
                        .isOneOf(field, values)
                        .map(this::filtered)
                        .orElse(this);
    }

    Search filtered(Query query) {
        return new Search(table, pushdown, with(filters, query), scored, sort, limit);
    }

    private static List<Query> with(List<Query> queries, Query another) {
        return Stream.concat(queries.stream(), Stream.of(another)).toList();
    }

    /** @param columns the expression of each key, over the columns of the table */
    public Optional<Search> sortedBy(List<RexNode> columns, List<RelFieldCollation> keys) {
        List<SortField> fields = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            SortField.Builder sortField =
                    SortField.newBuilder().setDescending(keys.get(i).direction.isDescending());
            boolean hasNullsFirst = keys.get(i).nullDirection == RelFieldCollation.NullDirection.FIRST;
            RexNode key = columns.get(i);
            Optional<Field> field = completeField(key)
                    .filter(each -> each.form() != Encoding.Form.IP)
                    .or(() -> orderedAddress(key));
            if (field(key).filter(each -> each.name().equals("_score")).isPresent()) {
                sortField.setScore(true);
            } else if (field.isEmpty()) {
                Computation value = new Computations(this).value(key);
                Computation isNull = Computation.of(Step.Op.IS_NULL, value);
                if (!isNull.isSupported()) {
                    return Optional.empty();
                }
                // Nulls rank by a key of their own.
                fields.add(SortField.newBuilder()
                        .setComputed(isNull.toProgram())
                        .setDescending(hasNullsFirst)
                        .build());
                sortField.setComputed(value.toProgram());
            } else {
                sortField
                        .setField(field.get().twin())
                        .setUnmappedType(field.get().twinType())
                        // A missing integer would rank like the largest or smallest one.
                        .setNumericType(field.get().type() == Type.INTEGER ? "long" : "");
                sortField = hasNullsFirst ? sortField.setMissingFirst(true) : sortField.setMissingLast(true);
            }
            fields.add(sortField.build());
        }
        fields.addAll(sort); // equal rows keep the order of an earlier sort
        return Optional.of(new Search(table, pushdown, filters, scored, fields, limit));
    }

    /** Returns a copy with the lower of the current limit and this one. */
    public Search limitedTo(int rows) {
        return new Search(table, pushdown, filters, scored, sort, Math.min(limit, rows));
    }

    Optional<Field> field(RexNode expression) {
        return expression instanceof RexInputRef column
                ? Optional.of(table.fields().get(column.getIndex()))
                : Optional.empty();
    }

    /** The field in {@code key of ip(field)}, by which a query compares addresses in the order of the engine. */
    Optional<Field> orderedAddress(RexNode expression) {
        Scalar function = Scalar.of(expression);
        return function != null && function.name().equals("key of ip")
                ? completeField(((RexCall) expression).getOperands().getFirst())
                        .filter(field -> field.form() == Encoding.Form.IP)
                : Optional.empty();
    }

    Encoding.Form form(RexNode expression) {
        return field(expression).map(Field::form).orElse(Encoding.Form.PLAIN);
    }

    Optional<Field> completeField(RexNode expression) {
        return field(expression).filter(this::hasCompleteTwin);
    }

    boolean hasCompleteTwin(Field field) {
        return table.hasCompleteTwin(field, pushdown);
    }

    /** A search without hits and without a count. */
    SearchBody.Builder body(boolean hasScores) {
        BoolQuery.Builder all = BoolQuery.newBuilder().addAllFilter(filters);
        Query query = filters.isEmpty() && scored.isEmpty()
                ? Queries.matchAll()
                : Query.newBuilder()
                        .setBool(hasScores ? all.addAllMust(scored) : all.addAllFilter(scored))
                        .build();
        SearchBody.Builder body = SearchBody.newBuilder();
        body.getShardBuilder().setQuery(query).addAllCompleteFields(table.twinsToCheck());
        return body;
    }

    SearchBody countBody() {
        SearchBody.Builder body = body(false);
        body.getShardBuilder().setTrackTotalHitsUpTo(-1);
        return body.build();
    }

    SearchBody.Builder body(TableAggregation.Builder rows) {
        return withTable(body(false), rows);
    }

    static SearchBody.Builder withTable(SearchBody.Builder body, TableAggregation.Builder rows) {
        Aggregation aggregation =
                Aggregation.newBuilder().setName("table").setTable(rows).build();
        body.addAggregations(aggregation).getShardBuilder().addAggregations(aggregation);
        return body;
    }

    /** For {@code _explain}. */
    Map<String, Object> describe(SearchBody body) {
        return Map.of(
                "indices",
                table.getName(),
                "request",
                TextFormat.printer()
                        .emittingSingleLine(true)
                        .printToString(body.toBuilder().clearAggregations())
                        .strip());
    }
}
