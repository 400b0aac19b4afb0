package io.diagon.dsl.search;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.dsl.template.Template;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.Collate;
import io.diagon.protocol.search.PhraseSuggester;
import io.diagon.script.runtime.JsonMaps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/** Parses {@code collate} of the phrase suggester. Its query is a mustache template. */
public final class CollateParser {
    /** Stands for the suggestion in the query that is rendered once: a character that no text has. */
    private static final String SUGGESTION = "\uF8FF";

    private CollateParser() {}

    /** A {@code collate} without a query has no effect. */
    static void parse(Json body, PhraseSuggester.Builder suggester, ClusterState state) {
        Collate.Builder collate = Collate.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "query", "params" -> {}
                case "prune" -> collate.setPrune(prune(value));
                default -> throw value.malformed("suggester[phrase][collate] doesn't support field [" + key + "]");
            }
        });
        Json query = body.members().get("query");
        if (query != null) {
            Json params = body.members().get("params");
            Map<String, @Nullable Object> model =
                    params == null ? new HashMap<>() : JsonMaps.readObject(params.toBytes());
            model.put("suggestion", SUGGESTION);
            String rendered = Template.of(ScriptParser.template(query), state).render(model::get);
            suggester.setCollate(collate.addAllQuery(List.of(rendered.split(SUGGESTION, -1))));
        }
    }

    private static boolean prune(Json value) {
        if (!value.isScalar() || !(value.text().equals("true") || value.text().equals("false"))) {
            throw value.malformed("suggester[phrase][collate] prune must be either 'true' or 'false'");
        }
        return value.asBoolean();
    }

    /** Returns the query for a suggested phrase. */
    public static Query queryFor(String phrase, Collate collate, QueryContext context) {
        StringBuilder escaped = new StringBuilder();
        JsonStringEncoder.getInstance().quoteAsString(phrase, escaped);

        String query = String.join(escaped, collate.getQueryList());
        return QueryParser.parseNested(Json.parse(ByteString.copyFromUtf8(query)), context);
    }
}
