package io.diagon.coordinator.api.index;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.AnalyzeClient;
import io.diagon.coordinator.core.index.AnalysisParser;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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
        routes.getOrPost("/_analyze", Action.ANALYZE, this::analyze);
        routes.getOrPost("/{index}/_analyze", Action.ANALYZE, this::analyze);
    }

    private RestResponse analyze(RestRequest request) {
        AnalyzeRequest.Builder analyze = parse(request.json());
        validate(analyze, request.hasVariable("index"));
        ClusterState state = request.view(commands.state());
        IndexMetadata index =
                request.hasVariable("index") ? IndexParameters.first(state, request.variable("index")) : null;
        if (index != null
                && request.access().hidesFields(index)
                && FieldTypes.find(index.getMapping().getPropertiesList(), analyze.getField()) == null) {
            analyze.clearField(); // the engine knows the hidden fields too
        }
        setLimits(analyze, index == null ? Map.of() : index.getSettingsMap());
        AnalyzeResponse response = client.analyze(state, index, analyze.build());
        return !response.getJson().isEmpty()
                ? RestResponse.json(json -> RawJson.write(json, response.getJson()))
                : RestResponse.object(json -> writeTokens(response, json));
    }

    private static void validate(AnalyzeRequest.Builder request, boolean hasIndex) {
        List<String> problems = new ArrayList<>();
        if (request.getTextsCount() == 0) {
            problems.add("text is missing");
        }
        boolean hasNormalizer = !request.getNormalizer().isEmpty();
        boolean hasAnalyzer = !request.getAnalyzer().isEmpty();
        if (hasNormalizer && !hasIndex) {
            problems.add("index is required if normalizer is specified");
        }
        if (hasNormalizer && hasAnalyzer) {
            problems.add("tokenizer/analyze should be null if normalizer is specified");
        }
        boolean hasComponents =
                !request.getTokenizer().isEmpty() || request.getFiltersCount() + request.getCharFiltersCount() > 0;
        if (hasComponents
                && (hasAnalyzer || hasNormalizer || !request.getField().isEmpty())) {
            problems.add("cannot define extra components on a "
                    + (hasAnalyzer
                            ? "named analyzer"
                            : hasNormalizer ? "named normalizer" : "field-specific analyzer"));
        }
        if (!problems.isEmpty()) {
            throw SearchException.validation(problems);
        }
    }

    private static void writeTokens(AnalyzeResponse response, JsonGenerator json) {
        JsonMembers.writeObjects(json, "tokens", response.getTokensList(), token -> {
            json.writeStringProperty("token", token.getText());
            json.writeNumberProperty("start_offset", token.getStartOffset());
            json.writeNumberProperty("end_offset", token.getEndOffset());
            json.writeStringProperty("type", token.getType());
            json.writeNumberProperty("position", token.getPosition());
            if (token.getPositionLength() > 1) {
                json.writeNumberProperty("positionLength", token.getPositionLength());
            }
        });
    }

    /** @param settings the settings of the index */
    private static void setLimits(AnalyzeRequest.Builder request, Map<String, String> settings) {
        request.setMaxTokenCount(IndexSettings.MAX_TOKEN_COUNT.in(settings));
        request.getDefinitionsBuilder()
                .setMaxNgramDiff(IndexSettings.MAX_NGRAM_DIFF.in(settings))
                .setMaxShingleDiff(IndexSettings.MAX_SHINGLE_DIFF.in(settings));
    }

    private static AnalyzeRequest.Builder parse(Json body) {
        AnalyzeRequest.Builder request = AnalyzeRequest.newBuilder();
        AnalysisSettings.Builder definitions = AnalysisSettings.newBuilder();
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "text" -> request.addAllTexts(value.asTexts());
                case "analyzer" -> request.setAnalyzer(value.asText());
                case "explain" -> request.setExplain(value.asBoolean());
                case "attributes" -> request.addAllAttributes(value.asTexts());
                case "field" -> request.setField(value.asText());
                case "normalizer" -> request.setNormalizer(value.asText());
                case "tokenizer" ->
                    request.setTokenizer(componentName(value, "__anonymous__tokenizer", definitions::addTokenizers));
                case "filter" -> {
                    for (Json filter : value.asList()) {
                        String name = "__anonymous__filter_" + request.getFiltersCount();
                        request.addFilters(componentName(filter, name, definitions::addTokenFilters));
                    }
                }
                case "char_filter" -> {
                    for (Json filter : value.asList()) {
                        String name = "__anonymous__char_filter_" + request.getCharFiltersCount();
                        request.addCharFilters(componentName(filter, name, definitions::addCharFilters));
                    }
                }
                default -> throw value.invalid("[analyze] unknown or unsupported field [" + member.getKey() + "]");
            }
        }
        return request.setDefinitions(definitions);
    }

    /** A request names a component, or defines it. A definition gets the anonymous name. */
    private static String componentName(Json value, String anonymous, Consumer<AnalysisComponent> define) {
        if (!value.isObject()) {
            return value.asText();
        }
        define.accept(AnalysisParser.parseInline(anonymous, value));
        return anonymous;
    }
}
