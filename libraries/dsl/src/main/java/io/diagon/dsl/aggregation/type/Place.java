package io.diagon.dsl.aggregation.type;

import io.diagon.dsl.QueryContext;
import io.diagon.protocol.aggregation.Aggregation;

/**
 * The place of a value in the request of an aggregation.
 *
 * @param key the name of the member that has the value. For a whole body, it is the name of the type
 * @param aggregation is being parsed, and has its name
 */
public record Place(String key, Aggregation.Builder aggregation, QueryContext context) {
    /** The name that the user has given to the aggregation. */
    public String name() {
        return aggregation.getName();
    }

    /** The place of a member of this value. */
    public Place enter(String member) {
        return new Place(member, aggregation, context);
    }
}
