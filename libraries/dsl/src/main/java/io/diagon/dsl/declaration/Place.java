package io.diagon.dsl.declaration;

import com.google.protobuf.MessageLite;
import io.diagon.dsl.QueryContext;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.query.Query;

/**
 * The place of a value in a query or an aggregation.
 *
 * @param key the name of the member that has the value. For a whole body, it is the name of the type
 * @param type of the query or the aggregation, such as {@code terms}
 * @param owner the query or the aggregation that is being parsed
 */
public record Place(String key, String type, MessageLite.Builder owner, QueryContext context) {
    /** The place of a whole body. */
    public Place(String type, MessageLite.Builder owner, QueryContext context) {
        this(type, type, owner, context);
    }

    /** Only within an aggregation. It has its name. */
    public Aggregation.Builder aggregation() {
        return (Aggregation.Builder) owner;
    }

    /** Only within a query. */
    public Query.Builder query() {
        return (Query.Builder) owner;
    }

    /** For errors: the name that the user has given to the aggregation, or the type of the query. */
    public String name() {
        return owner instanceof Aggregation.Builder aggregation ? aggregation.getName() : type;
    }

    /** The place of a member of this value. */
    public Place enter(String member) {
        return new Place(member, type, owner, context);
    }

    /** Replaces {@code <type>} and {@code <key>} in the text of an error. */
    public String describe(String reason) {
        return reason.replace("<type>", type).replace("<key>", key);
    }
}
