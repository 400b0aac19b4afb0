package io.diagon.dsl.query;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.HasChildQuery;
import io.diagon.protocol.query.HasParentQuery;
import io.diagon.protocol.query.NestedQuery;
import io.diagon.protocol.query.ParentIdQuery;
import io.diagon.protocol.query.Query;

/** Parses the queries on parents and children: {@code has_child}, {@code has_parent} and {@code parent_id}. */
final class JoinQueries {
    private JoinQueries() {}

    static Query hasChild(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        HasChildQuery.Builder child = HasChildQuery.newBuilder()
                .setScoreMode(NestedQuery.ScoreMode.SCORE_NONE)
                .setMinChildren(1);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "type" -> child.setType(value.asText());
                case "query" -> child.setQuery(QueryParser.parseNested(value, context));
                case "score_mode" -> child.setScoreMode(CompoundQueries.scoreMode(value));
                case "min_children" -> child.setMinChildren(count(key, value));
                case "max_children" -> child.setMaxChildren(count(key, value));
                case "ignore_unmapped" -> child.setIgnoreUnmapped(value.asBoolean());
                case "inner_hits" -> {} // see InnerHitsDefinitions
                default -> QueryParameters.requireBoostOrName("has_child", key, value, query);
            }
        });
        require(!child.getType().isEmpty(), "[has_child] requires 'type' field", body);
        require(child.hasQuery(), "[has_child] requires 'query' field", body);
        require(
                !child.hasMaxChildren() || child.getMinChildren() <= child.getMaxChildren(),
                "[has_child] 'max_children' is less than 'min_children'",
                body);
        return query.setHasChild(child).build();
    }

    static Query hasParent(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        HasParentQuery.Builder parent = HasParentQuery.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "parent_type" -> parent.setParentType(value.asText());
                case "query" -> parent.setQuery(QueryParser.parseNested(value, context));
                case "score" -> parent.setScore(value.asBoolean());
                case "ignore_unmapped" -> parent.setIgnoreUnmapped(value.asBoolean());
                case "inner_hits" -> {} // see InnerHitsDefinitions
                default -> QueryParameters.requireBoostOrName("has_parent", key, value, query);
            }
        });
        require(!parent.getParentType().isEmpty(), "[has_parent] requires 'parent_type' field", body);
        require(parent.hasQuery(), "[has_parent] requires 'query' field", body);
        return query.setHasParent(parent).build();
    }

    static Query parentId(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        ParentIdQuery.Builder parent = ParentIdQuery.newBuilder();
        body.members().forEach((key, value) -> {
            switch (value.isScalar() ? key : "") {
                case "type" -> parent.setType(value.asText());
                case "id" -> parent.setId(value.asText());
                case "ignore_unmapped" -> parent.setIgnoreUnmapped(value.asBoolean());
                default -> QueryParameters.requireBoostOrName("parent_id", key, value, query);
            }
        });
        require(!parent.getId().isEmpty(), "[parent_id] requires 'id' field", body);
        return query.setParentId(parent).build();
    }

    private static int count(String key, Json value) {
        int count = (int) value.asDouble();
        require(count >= 0, "[has_child] requires non-negative '" + key + "' field", value);
        return count;
    }

    private static void require(boolean isValid, String reason, Json at) {
        if (!isValid) {
            throw at.error(ErrorCode.ILLEGAL_ARGUMENT, reason);
        }
    }
}
