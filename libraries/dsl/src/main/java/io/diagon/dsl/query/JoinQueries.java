package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.QueryParameters.FIELD;
import static io.diagon.error.ErrorCode.ILLEGAL_ARGUMENT;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.protocol.query.HasChildQuery;
import io.diagon.protocol.query.HasParentQuery;
import io.diagon.protocol.query.NestedQuery;
import io.diagon.protocol.query.ParentIdQuery;
import io.diagon.protocol.query.Query;
import java.util.List;
import java.util.function.Function;

/** The queries on nested objects, parents and children. */
final class JoinQueries {

    private static final String MISSING = "[<type>] requires '<key>' field";
    private static final MemberType<String> RELATION = MemberType.text("name of a relation");
    private static final MemberType<NestedQuery.ScoreMode> SCORE_MODE = MemberType.constant(
                    NestedQuery.ScoreMode.values(),
                    "SCORE_",
                    ILLEGAL_ARGUMENT,
                    "No score mode for child query [%s] found")
            .unless(
                    mode -> mode.text().chars().anyMatch(Character::isUpperCase),
                    ILLEGAL_ARGUMENT,
                    "No score mode for child query [<value>] found");
    private static final MemberType<Integer> CHILDREN = MemberType.of(
                    "integer from 0", count -> (int) count.asDouble(), "2")
            .unless(
                    count -> count.asDouble() <= -1,
                    ILLEGAL_ARGUMENT,
                    "[has_child] requires non-negative '<key>' field");

    private static final Members<NestedQuery.Builder> NESTED = new Members<NestedQuery.Builder>()
            .optional("path", FIELD, NestedQuery.Builder::setPath)
            .optional("query", CompoundQueries.QUERY, NestedQuery.Builder::setQuery)
            .optional("score_mode", SCORE_MODE, NestedQuery.Builder::setScoreMode)
            .optional("ignore_unmapped", BOOLEAN, NestedQuery.Builder::setIgnoreUnmapped)
            .needs("query", ILLEGAL_ARGUMENT, MISSING)
            .check(nested -> !nested.getPath().isEmpty(), ILLEGAL_ARGUMENT, "[nested] requires 'path' field");

    private static final Members<HasChildQuery.Builder> HAS_CHILD = new Members<HasChildQuery.Builder>()
            .optional("type", RELATION, HasChildQuery.Builder::setType)
            .optional("query", CompoundQueries.QUERY, HasChildQuery.Builder::setQuery)
            .optional("score_mode", SCORE_MODE, HasChildQuery.Builder::setScoreMode)
            .optional("min_children", CHILDREN, HasChildQuery.Builder::setMinChildren)
            .optional("max_children", CHILDREN, HasChildQuery.Builder::setMaxChildren)
            .optional("ignore_unmapped", BOOLEAN, HasChildQuery.Builder::setIgnoreUnmapped)
            .check(child -> !child.getType().isEmpty(), ILLEGAL_ARGUMENT, "[has_child] requires 'type' field")
            .needs("query", ILLEGAL_ARGUMENT, MISSING)
            .check(
                    child -> !child.hasMaxChildren() || child.getMinChildren() <= child.getMaxChildren(),
                    ILLEGAL_ARGUMENT,
                    "[has_child] 'max_children' is less than 'min_children'");

    private static final Members<HasParentQuery.Builder> HAS_PARENT = new Members<HasParentQuery.Builder>()
            .optional("parent_type", RELATION, HasParentQuery.Builder::setParentType)
            .optional("query", CompoundQueries.QUERY, HasParentQuery.Builder::setQuery)
            .optional("score", BOOLEAN, HasParentQuery.Builder::setScore)
            .optional("ignore_unmapped", BOOLEAN, HasParentQuery.Builder::setIgnoreUnmapped)
            .check(
                    parent -> !parent.getParentType().isEmpty(),
                    ILLEGAL_ARGUMENT,
                    "[has_parent] requires 'parent_type' field")
            .needs("query", ILLEGAL_ARGUMENT, MISSING);

    private static final Members<ParentIdQuery.Builder> PARENT_ID = new Members<ParentIdQuery.Builder>()
            .optional(
                    "type",
                    RELATION.unless(type -> !type.isScalar(), PARSING, QueryType.UNSUPPORTED),
                    ParentIdQuery.Builder::setType)
            .optional(
                    "id",
                    MemberType.text("id").unless(id -> !id.isScalar(), PARSING, QueryType.UNSUPPORTED),
                    ParentIdQuery.Builder::setId)
            .optional("ignore_unmapped", BOOLEAN, ParentIdQuery.Builder::setIgnoreUnmapped)
            .check(parent -> !parent.getId().isEmpty(), ILLEGAL_ARGUMENT, "[parent_id] requires 'id' field");

    static final List<QueryType> TYPES = List.of(
            withInnerHits("nested", "'path': 'offers'", Query.Builder::getNestedBuilder, NESTED),
            withInnerHits(
                    "has_child",
                    "'type': 'review'",
                    query -> query.getHasChildBuilder()
                            .setScoreMode(NestedQuery.ScoreMode.SCORE_NONE)
                            .setMinChildren(1),
                    HAS_CHILD),
            withInnerHits("has_parent", "'parent_type': 'product'", Query.Builder::getHasParentBuilder, HAS_PARENT),
            QueryType.of("parent_id", "{'type': 'review', 'id': '1'}", Query.Builder::getParentIdBuilder, PARENT_ID));

    private JoinQueries() {}

    private static <B> QueryType withInnerHits(
            String name, String example, Function<Query.Builder, B> start, Members<B> members) {
        QueryType type = QueryType.of(
                name,
                "{" + example + ", 'query': {'match_all': {}}}",
                start,
                members.deferred("inner_hits", MemberType.json("object", "{}")));
        return type.parsedBy((body, place) -> place.query()
                .mergeFrom(place.context()
                        .innerHits()
                        .define(body.members().get("inner_hits"), () -> type.parse(body, place.context()))));
    }
}
