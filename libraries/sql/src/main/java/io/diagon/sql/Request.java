package io.diagon.sql;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.sql.syntax.Language;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request to {@code _plugins/_sql} or {@code _plugins/_ppl}.
 *
 * @param fetchSize the rows of a page; 0: the query has no cursor
 * @param scrollId empty: this is the first page
 * @param returned the rows of the earlier pages
 * @param nowMillis the same for all pages
 */
public record Request(Language language, Json body, int fetchSize, String scrollId, long returned, long nowMillis) {
    private static final Pattern EXPLAIN = Pattern.compile("(?i)\\s*+explain\\s");

    /**
     * A cursor has the whole request, so any coordinator can go on with it. Its scroll belongs to the user who has
     * opened it.
     */
    public static Request parse(Language language, Json json) {
        String cursor = json.textOr("cursor", "");
        if (cursor.isEmpty()) {
            return of(language, json, "", 0, System.currentTimeMillis());
        }
        try {
            Json saved = Json.parse(ByteString.copyFrom(Base64.getUrlDecoder().decode(cursor)));
            return of(
                    language,
                    saved.required("body"),
                    saved.required("scroll").asText(),
                    saved.required("returned").asLong(),
                    saved.required("now").asLong());
        } catch (IllegalArgumentException | SearchException malformed) {
            throw invalid("the cursor is not valid", malformed);
        }
    }

    private static Request of(Language language, Json body, String scrollId, long returned, long nowMillis) {
        body.allowOnly(
                language.name().toLowerCase(Locale.ROOT),
                "query",
                "parameters",
                "filter",
                "fetch_size",
                "cursor",
                "queryId",
                "highlight");
        if (language == Language.SQL && body.find("highlight").isPresent()) {
            throw invalid("only PPL has the member [highlight], and SQL has a function");
        }
        body.required("query").asText();
        body.find("queryId").ifPresent(Json::asText);
        int fetchSize = body.find("fetch_size").map(Json::asInt).orElse(0);
        if (fetchSize < 0) {
            throw invalid("[fetch_size] must not be negative");
        }
        return new Request(language, body, fetchSize, scrollId, returned, nowMillis);
    }

    /** The SQL or PPL text. Fails with ILLEGAL_ARGUMENT if the body has no {@code query}. */
    public String query() {
        return body.required("query").asText();
    }

    /** For the task. Discover finds it by its {@code queryId}, to cancel it. */
    public String description() {
        return body.find("queryId")
                        .map(id -> language + " [queryId=" + id.asText() + "]: ")
                        .orElse("")
                + query();
    }

    /** Whether the query begins with the command {@code explain} of PPL. */
    public boolean asksForPlan() {
        return language == Language.PPL && EXPLAIN.matcher(query()).lookingAt();
    }

    String cursor(String scroll, long rows) {
        Json saved = Json.EMPTY_OBJECT
                .with("body", body)
                .with("scroll", Json.scalar(Json.Kind.STRING, scroll))
                .with("returned", Json.scalar(Json.Kind.INTEGER, Long.toString(rows)))
                .with("now", Json.scalar(Json.Kind.INTEGER, Long.toString(nowMillis)));
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(saved.toBytes().toByteArray());
    }

    /** Each has the form {@code {"type": "integer", "value": 30}}. */
    List<@Nullable Object> parameters() {
        List<@Nullable Object> values = new ArrayList<>();
        for (Json parameter : body.find("parameters").map(Json::asList).orElse(List.of())) {
            String text = parameter.find("value").map(Json::asText).orElse(null);
            String type = parameter.required("type").asText().toLowerCase(Locale.ROOT);
            values.add(Values.convert(
                    type.equals("null") ? null : text,
                    switch (type) {
                        case "boolean" -> Type.BOOLEAN;
                        case "byte", "short", "integer", "long" -> Type.LONG;
                        case "float", "half_float", "scaled_float", "double" -> Type.DOUBLE;
                        case "string", "keyword", "text", "date", "time", "timestamp", "ip", "null" -> Type.KEYWORD;
                        default -> throw parameter.invalid("unknown type of a parameter [" + type + "]");
                    }));
        }
        return values;
    }
}
