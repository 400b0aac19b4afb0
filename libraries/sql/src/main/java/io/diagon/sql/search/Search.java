package io.diagon.sql.search;

import com.google.protobuf.TextFormat;
import io.diagon.dsl.Queries;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SortField;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * The part of a plan that the engine does for one table.
 *
 * @param scored the conditions of relevance functions
 * @param limit only this many first rows are needed
 */
public record Search(IndexTable table, List<Query> filters, List<Query> scored, List<SortField> sort, int limit) {
    /** Returns empty if the engine cannot give exactly the rows for which the condition is true. */
    public Optional<Search> where(RexNode condition) {
        return new Conditions(table)
                .translate(condition, true)
                .map(query -> Relevance.isIn(condition)
                        ? new Search(table, filters, with(scored, query), sort, limit)
                        : filtered(query));
    }

    Search filtered(Query query) {
        return new Search(table, with(filters, query), scored, sort, limit);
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
            Optional<Field> field = completeField(columns.get(i));
            if (field(columns.get(i))
                    .filter(each -> each.name().equals("_score"))
                    .isPresent()) {
                sortField.setScore(true);
            } else if (field.isEmpty()) {
                return Optional.empty();
            } else {
                String label = field.get().label();
                sortField
                        .setField(field.get().twin())
                        .setUnmappedType(
                                field.get().type() == Type.KEYWORD ? "keyword" : label.replace("timestamp", "date"))
                        // A missing integer would rank like the largest or smallest one.
                        .setNumericType(field.get().type() == Type.INTEGER ? "long" : "");
                sortField = keys.get(i).nullDirection == RelFieldCollation.NullDirection.FIRST
                        ? sortField.setMissingFirst(true)
                        : sortField.setMissingLast(true);
            }
            fields.add(sortField.build());
        }
        return Optional.of(new Search(table, filters, scored, fields, limit));
    }

    public Search limitedTo(int rows) {
        return new Search(table, filters, scored, sort, Math.min(limit, rows));
    }

    Optional<Field> field(RexNode expression) {
        return expression instanceof RexInputRef column
                ? Optional.of(table.fields().get(column.getIndex()))
                : Optional.empty();
    }

    Optional<Field> completeField(RexNode expression) {
        return field(expression).filter(table::hasCompleteTwin);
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
        body.getShardBuilder().setQuery(query);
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
                        .printToString(body)
                        .strip());
    }
}
