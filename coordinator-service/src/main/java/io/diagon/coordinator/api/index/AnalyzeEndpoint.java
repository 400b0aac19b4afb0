package io.diagon.coordinator.api.index;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.AnalyzeClient;
import io.diagon.coordinator.core.index.AnalysisParser;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.settings.IndexSettings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _analyze}. A data node analyzes the text; if the request names an index, one with a shard of that index. */
@Component
final class AnalyzeEndpoint implements RestEndpoint {
    private final IndexCommands commands;
    private final AnalyzeClient client;

    AnalyzeEndpoint(IndexCommands commands, AnalyzeClient client) {
        this.commands = commands;
        this.client = client;
    }

    @Override
    public void register(RestRoutes routes) {
        for (RestMethod method : List.of(RestMethod.GET, RestMethod.POST)) {
            routes.on(method, "/_analyze", Action.ANALYZE, this::analyze);
            routes.on(method, "/{index}/_analyze", Action.ANALYZE, this::analyze);
        }
    }

    private RestResponse analyze(RestRequest request) {
        AnalyzeRequest.Builder analyze = parse(request.json()).toBuilder();
        if (!request.hasVariable("index") && !analyze.getNormalizer().isEmpty()) {
            throw new SearchException(
                    ErrorCode.ACTION_REQUEST_VALIDATION,
                    "Validation Failed: 1: index is required if normalizer is specified;");
        }
        ClusterState state = request.view(commands.state());
        IndexMetadata index = request.hasVariable("index") ? index(state, request.variable("index")) : null;
        setLimits(analyze, index == null ? Map.of() : index.getSettingsMap());
        AnalyzeRequest whole = analyze.build();
        AnalyzeResponse response = client.analyze(state, index, whole, request.memory());
        if (request.json().members().containsKey("explain")
                && request.json().members().get("explain").asBoolean()) {
            return explain(whole, response, part -> client.analyze(state, index, part, request.memory()));
        }
        return RestResponse.object(json -> writeTokens(response, false, json));
    }

    /** Shows the tokens after each step, by analyzing the text with the first steps only. */
    private static RestResponse explain(
            AnalyzeRequest whole, AnalyzeResponse response, Function<AnalyzeRequest, AnalyzeResponse> analyze) {
        if (whole.getTokenizer().isEmpty()) {
            String name = whole.getAnalyzer().isEmpty()
                    ? whole.getNormalizer().isEmpty() ? "default" : whole.getNormalizer()
                    : whole.getAnalyzer();
            return RestResponse.object(json -> {
                json.writeObjectPropertyStart("detail");
                json.writeBooleanProperty("custom_analyzer", false);
                json.writeObjectPropertyStart("analyzer");
                writeStep(name, response, json);
                json.writeEndObject();
            });
        }
        List<AnalyzeResponse> steps = new ArrayList<>();
        for (int filters = 0; filters < whole.getFiltersCount(); filters++) {
            steps.add(analyze.apply(whole.toBuilder()
                    .clearFilters()
                    .addAllFilters(whole.getFiltersList().subList(0, filters))
                    .build()));
        }
        steps.add(response);
        return RestResponse.object(json -> {
            json.writeObjectPropertyStart("detail");
            json.writeBooleanProperty("custom_analyzer", true);
            json.writeObjectPropertyStart("tokenizer");
            writeStep(whole.getTokenizer(), steps.getFirst(), json);
            if (whole.getFiltersCount() > 0) {
                json.writeArrayPropertyStart("tokenfilters");
                for (int i = 0; i < whole.getFiltersCount(); i++) {
                    json.writeStartObject();
                    writeStep(whole.getFilters(i), steps.get(i + 1), json);
                }
                json.writeEndArray();
            }
            json.writeEndObject();
        });
    }

    /** Writes the members of an object, and its end. */
    private static void writeStep(String name, AnalyzeResponse tokens, JsonGenerator json) {
        json.writeStringProperty("name", name);
        writeTokens(tokens, true, json);
        json.writeEndObject();
    }

    /** @param withBytes also writes the term as OpenSearch indexes it */
    private static void writeTokens(AnalyzeResponse response, boolean withBytes, JsonGenerator json) {
        json.writeArrayPropertyStart("tokens");
        for (AnalyzeResponse.Token token : response.getTokensList()) {
            json.writeStartObject();
            json.writeStringProperty("token", token.getText());
            json.writeNumberProperty("start_offset", token.getStartOffset());
            json.writeNumberProperty("end_offset", token.getEndOffset());
            json.writeStringProperty("type", token.getType());
            json.writeNumberProperty("position", token.getPosition());
            if (withBytes) {
                byte[] term = token.getText().getBytes(StandardCharsets.UTF_8);
                json.writeStringProperty(
                        "bytes", "[" + HexFormat.ofDelimiter(" ").formatHex(term) + "]");
            }
            if (withBytes || token.getPositionLength() > 1) {
                json.writeNumberProperty("positionLength", Math.max(1, token.getPositionLength()));
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** @param settings the settings of the index */
    private static void setLimits(AnalyzeRequest.Builder request, Map<String, String> settings) {
        request.setMaxTokenCount(IndexSettings.MAX_TOKEN_COUNT.in(settings));
        request.getDefinitionsBuilder()
                .setMaxNgramDiff(IndexSettings.MAX_NGRAM_DIFF.in(settings))
                .setMaxShingleDiff(IndexSettings.MAX_SHINGLE_DIFF.in(settings));
    }

    private static IndexMetadata index(ClusterState state, String expression) {
        return IndexResolver.resolve(state, expression, IndexParameters.OPEN).stream()
                .findFirst()
                .orElseThrow(() -> SearchException.noSuchIndex(expression))
                .index();
    }

    private static AnalyzeRequest parse(Json body) {
        AnalyzeRequest.Builder request = AnalyzeRequest.newBuilder();
        AnalysisSettings.Builder definitions = AnalysisSettings.newBuilder();
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "text" -> value.asList().forEach(text -> request.addTexts(text.asText()));
                case "analyzer" -> request.setAnalyzer(value.asText());
                case "explain" -> value.asBoolean();
                case "attributes" -> value.asList();
                case "field" -> request.setField(value.asText());
                case "normalizer" -> request.setNormalizer(value.asText());
                case "tokenizer" -> {
                    if (value.isObject()) {
                        definitions.addTokenizers(AnalysisParser.parseInline("__anonymous__tokenizer", value));
                        request.setTokenizer("__anonymous__tokenizer");
                    } else {
                        request.setTokenizer(value.asText());
                    }
                }
                case "filter" -> {
                    for (Json filter : value.asList()) {
                        String name = "__anonymous__filter_" + request.getFiltersCount();
                        if (filter.isObject()) {
                            definitions.addTokenFilters(AnalysisParser.parseInline(name, filter));
                        }
                        request.addFilters(filter.isObject() ? name : filter.asText());
                    }
                }
                case "char_filter" -> {
                    for (Json filter : value.asList()) {
                        String name = "__anonymous__char_filter_" + request.getCharFiltersCount();
                        if (filter.isObject()) {
                            definitions.addCharFilters(AnalysisParser.parseInline(name, filter));
                        }
                        request.addCharFilters(filter.isObject() ? name : filter.asText());
                    }
                }
                default ->
                    throw value.error(
                            ErrorCode.ILLEGAL_ARGUMENT,
                            "[analyze] unknown or unsupported field [" + member.getKey() + "]");
            }
        }
        if (request.getTextsCount() == 0) {
            throw new SearchException(ErrorCode.ACTION_REQUEST_VALIDATION, "Validation Failed: 1: text is missing;");
        }
        return request.setDefinitions(definitions).build();
    }
}
