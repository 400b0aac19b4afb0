package io.diagon.dsl.declaration;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.Query;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The request of one type of query. Immutable.
 *
 * @param example single quotes become double ones
 * @param parser reads a body into {@link Place#query}
 */
public record QueryType(
        String name, String example, List<Members.Member> members, boolean isOnField, BiConsumer<Json, Place> parser)
        implements Declaration {
    /** OpenSearch has two errors for an unknown member. This one is the default. */
    public static final String UNSUPPORTED = "[<type>] query does not support [<key>]";

    public static final String UNKNOWN = "[<type>] unknown field [<key>]";

    private static final Members<Query.Builder> BESIDE_FIELD = common();

    public QueryType {
        example = example.replace('\'', '"');
    }

    /**
     * A query with these members, and with {@code boost} and {@code _name}.
     *
     * @param start returns the builder of this type within the query, with its defaults
     */
    public static <B> QueryType of(String name, String example, Function<Query.Builder, B> start, Members<B> own) {
        Members<B> members = QueryType.<B>common().with(own);
        return new QueryType(
                name,
                example,
                members.all(),
                false,
                (body, place) -> members.read(start.apply(place.query()), body, place));
    }

    /**
     * A query of the form {@code {"field": {members}}}. Its {@code boost} and {@code _name} may be beside the field.
     *
     * @param shortMember the member that {@code {"field": value}} sets; empty: there is no short form
     * @param start also gets the name of the field
     */
    public static <B> QueryType onField(
            String name,
            String example,
            String shortMember,
            BiFunction<Query.Builder, String, B> start,
            Members<B> own) {
        Members<B> members = QueryType.<B>common().with(own);
        return new QueryType(name, example, members.all(), true, (body, place) -> {
            String field = fieldOf(body, place);
            Json value = body.required(field);
            if (!value.isObject() && shortMember.isEmpty()) {
                throw value.malformed(place.enter(field).describe(UNSUPPORTED));
            }
            members.read(start.apply(place.query(), field), value.isObject() ? value : value.under(shortMember), place);
        });
    }

    /** The same query under another name. */
    public QueryType named(String other) {
        return new QueryType(other, example, members, isOnField, parser);
    }

    /** The same members, with a parser that does more than read them. */
    public QueryType parsedBy(BiConsumer<Json, Place> other) {
        return new QueryType(name, example, members, isOnField, other);
    }

    /** Fails with a status of 400 for an invalid body. */
    public Query parse(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        parser.accept(body, new Place(name, query, context));
        return query.build();
    }

    private static <B> Members<B> common() {
        return new Members<B>()
                .optional(
                        "boost",
                        MemberType.json("number", "2.5"),
                        (_, value, place) -> place.query().setBoost(boost(value)))
                .optional(
                        "_name",
                        MemberType.json("text", "'a'"),
                        (_, value, place) -> place.query().setName(value.asText()))
                .refusing(UNSUPPORTED);
    }

    private static float boost(Json value) {
        float boost = value.asFloat();
        if (!(boost >= 0) || Float.isInfinite(boost)) {
            throw value.invalid("negative [boost] are not allowed in [boost: " + boost
                    + "], use a value between 0 and 1 to deboost");
        }
        return boost;
    }

    private static String fieldOf(Json body, Place place) {
        String field = null;
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            String key = member.getKey();
            Json value = member.getValue();
            if ((field != null || value.isScalar()) && BESIDE_FIELD.has(key)) {
                BESIDE_FIELD.read(place.query(), value.under(key), place);
            } else if (field != null) {
                throw value.malformed("[%s] query doesn't support multiple fields, found [%s] and [%s]"
                        .formatted(place.type(), field, key));
            } else if (value.isArray()) {
                throw value.malformed("[" + place.type() + "] unexpected token [START_ARRAY] after [" + key + "]");
            } else if (value.isNull()) {
                throw value.malformed("No text specified for text query");
            } else {
                field = key;
            }
        }
        if (field == null || field.isEmpty()) {
            throw body.invalid("field name is null or empty");
        }
        return field;
    }
}
