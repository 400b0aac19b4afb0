package io.diagon.dsl.search;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.Rescore;
import io.diagon.text.LowerCase;
import java.util.List;

/** Parses {@code rescore}: one rescorer or several. */
final class RescoreParser {
    private static final int DEFAULT_WINDOW = 10;

    private RescoreParser() {}

    static List<Rescore> parse(Json value, QueryContext context) {
        return value.asList().stream().map(each -> rescorer(each, context)).toList();
    }

    private static Rescore rescorer(Json body, QueryContext context) {
        if (!body.isObject()) {
            throw body.malformed("Unknown key for a " + body.kind().token() + " in [rescore].");
        }
        Rescore.Builder rescore = Rescore.newBuilder().setWindowSize(DEFAULT_WINDOW);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "window_size" -> rescore.setWindowSize(QueryParameters.nonNegative(value, key));
                case "query" -> readQuery(value, rescore, context);
                default -> throw value.malformed("rescore doesn't support [" + key + "]");
            }
        });
        if (!body.members().containsKey("query")) {
            throw body.malformed("missing rescore type");
        }
        if (!rescore.hasQuery()) {
            throw SearchException.invalid("rescore_query cannot be null");
        }
        return rescore.build();
    }

    private static void readQuery(Json body, Rescore.Builder rescore, QueryContext context) {
        rescore.setQueryWeight(1).setRescoreQueryWeight(1);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "rescore_query" -> rescore.setQuery(QueryParser.parseMember("query", key, value, context));
                case "query_weight" -> rescore.setQueryWeight(value.asFloat());
                case "rescore_query_weight" -> rescore.setRescoreQueryWeight(value.asFloat());
                case "score_mode" -> rescore.setScoreMode(scoreMode(value));
                default -> throw value.malformed("[query] unknown field [" + key + "]");
            }
        });
    }

    private static Rescore.ScoreMode scoreMode(Json value) {
        return switch (LowerCase.of(value.asText())) {
            case "total" -> Rescore.ScoreMode.TOTAL;
            case "multiply" -> Rescore.ScoreMode.MULTIPLY;
            case "avg" -> Rescore.ScoreMode.AVG;
            case "max" -> Rescore.ScoreMode.MAX;
            case "min" -> Rescore.ScoreMode.MIN;
            default -> throw value.invalid("illegal score_mode [" + value.asText() + "]");
        };
    }
}
