package io.diagon.dsl.search;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.search.CompletionSuggester;
import io.diagon.protocol.search.ShardSearchRequest;
import java.util.Map;

/** Parses {@code suggest}. */
final class SuggestParser {
    private static final int DEFAULT_SIZE = 5;

    private SuggestParser() {}

    static void parse(Json body, ShardSearchRequest.Builder search, QueryContext context) {
        // A suggester may have the name "text" too.
        String text = body.find("text")
                .filter(common -> !common.isObject())
                .map(Json::asText)
                .orElse("");
        body.members().forEach((name, value) -> {
            Map<String, Json> members = value.members();
            Json given = members.getOrDefault("text", members.get("prefix"));
            String corrected = given == null ? text : given.asText();
            if (members.containsKey("term")) {
                search.addTermSuggesters(SpellingParser.term(name, required(corrected, value), members.get("term")));
            } else if (members.containsKey("phrase")) {
                search.addPhraseSuggesters(
                        SpellingParser.phrase(name, required(corrected, value), members.get("phrase"), context));
            } else if (!name.equals("text") || value.isObject()) {
                search.addSuggesters(completion(name, value, text));
            }
        });
    }

    private static String required(String text, Json suggester) {
        if (text.isEmpty()) {
            throw suggester.invalid("The required text option is missing");
        }
        return text;
    }

    private static CompletionSuggester completion(String name, Json body, String text) {
        CompletionSuggester.Builder suggester =
                CompletionSuggester.newBuilder().setName(name).setText(text).setSize(DEFAULT_SIZE);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "text", "prefix" -> suggester.setText(value.asText()).setRegex(false);
                case "regex" -> {
                    if (!hasText(body)) {
                        suggester.setText(value.asText()).setRegex(true);
                    }
                }
                case "completion" -> value.members().forEach((option, given) -> option(option, given, suggester));
                default -> throw value.invalid("suggester [" + key + "] not supported");
            }
        });
        SpellingParser.requireField(suggester.getField(), body);
        if (suggester.getRegex() && suggester.hasFuzzy()) {
            throw body.invalid("can not use 'fuzzy' options with 'regex");
        }
        if (!hasText(body) && !suggester.getRegex()) {
            required(text, body);
        }
        return suggester.build();
    }

    private static boolean hasText(Json body) {
        return body.members().containsKey("text") || body.members().containsKey("prefix");
    }

    private static void option(String name, Json value, CompletionSuggester.Builder suggester) {
        switch (name) {
            case "field" -> suggester.setField(value.asText());
            case "analyzer" -> suggester.setAnalyzer(value.asText());
            case "skip_duplicates" -> suggester.setSkipDuplicates(value.asBoolean());
            case "shard_size" -> value.asInt();
            case "size" -> suggester.setSize(value.asIntAtLeast(1, "size must be positive"));
            case "fuzzy" -> CompletionOptions.fuzzy(value, suggester);
            case "regex" -> CompletionOptions.regex(value, suggester);
            case "contexts", "context" -> CompletionOptions.contexts(value, suggester);
            default -> throw value.malformed("[completion] unknown field [" + name + "]");
        }
    }
}
