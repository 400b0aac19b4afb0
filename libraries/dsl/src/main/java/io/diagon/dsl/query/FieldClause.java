package io.diagon.dsl.query;

import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.Query;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of a query on one field, {@code {"field": value}} (short form) or {@code {"field": {parameters}}} (long
 * form).
 *
 * @param value the value of the short form; null in the long form
 * @param parameters the parameters of the long form; empty in the short form
 * @param at the JSON value that errors point to
 */
record FieldClause(String query, String field, @Nullable Json value, Map<String, Json> parameters, Json at) {

    /** Parses the body. {@code boost} and {@code _name} are also accepted beside the field. */
    static FieldClause parse(String query, Json body, Query.Builder target) {
        FieldClause found = null;
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            Json value = member.getValue();
            if (found != null || value.isScalar()) {
                if (QueryParameters.readBoostOrName(member.getKey(), value, target)) {
                    continue;
                }
            }
            if (found != null) {
                throw value.error(
                        ErrorCode.PARSING,
                        "[" + query + "] query doesn't support multiple fields, found [" + found.field + "] and ["
                                + member.getKey() + "]");
            }
            if (value.isArray() || value.isNull()) {
                throw value.error(
                        ErrorCode.PARSING,
                        value.isArray()
                                ? "[" + query + "] unexpected token [START_ARRAY] after [" + member.getKey() + "]"
                                : "No text specified for text query");
            }
            found = value.isObject()
                    ? new FieldClause(query, member.getKey(), null, value.members(), value)
                    : new FieldClause(query, member.getKey(), value, Map.of(), value);
        }
        if (found == null || found.field.isEmpty()) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "field name is null or empty");
        }
        return found;
    }

    /**
     * Returns the value of the short form, or the parameter of the long form with this key. Throws if there is none.
     */
    Json required(String key) {
        Json found = value != null ? value : parameters.get(key);
        if (found == null || found.isNull()) {
            throw at.error(ErrorCode.ILLEGAL_ARGUMENT, "value cannot be null");
        }
        return found;
    }
}
