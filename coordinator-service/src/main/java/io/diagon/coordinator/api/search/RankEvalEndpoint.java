package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.ShardFailureWriter;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _rank_eval} runs searches one after the other, and scores their hits by the ratings in the request. */
@Component
final class RankEvalEndpoint implements RestEndpoint {

    private static final SearchResponseWriter.Style STYLE = new SearchResponseWriter.Style(false, false, "");

    private record DocumentKey(String index, String id) {
        static DocumentKey of(SearchHit hit) {
            return new DocumentKey(
                    hit.shardResult().shard().id().getIndexName(),
                    hit.document().getId());
        }
    }

    /** @param ratings of the hits, in their order */
    private record Evaluation(SearchResponse response, List<OptionalInt> ratings, RankMetric.Score score) {}

    private final Searches searches;
    private final SearchTemplates templates;

    RankEvalEndpoint(Searches searches, SearchTemplates templates) {
        this.searches = searches;
        this.templates = templates;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of("/_rank_eval", "/{index}/_rank_eval")) {
            routes.getOrPost(
                    path,
                    Action.RANK_EVAL,
                    this::evaluate,
                    IndexParameters.OPTIONS,
                    SearchParameters.SEARCH_TYPE,
                    SearchParameters.REBUILT);
        }
    }

    private RestResponse evaluate(RestRequest request) {
        Json body = request.json();
        body.allowOnly("rank_eval", "requests", "metric", "templates", "max_concurrent_searches");
        RankMetric metric = RankMetric.parse(body.required("metric"));
        SearchParameters parameters = SearchParameters.of(request);
        Map<String, Evaluation> evaluations = new LinkedHashMap<>();
        Map<String, RestResponse.JsonResponse> failures = new LinkedHashMap<>();
        for (Json rated : body.required("requests").asList()) {
            rated.allowOnly("request", "id", "request", "ratings", "template_id", "params", "summary_fields");
            String id = rated.required("id").asText();
            Map<DocumentKey, Integer> ratings = ratings(rated);
            Json search = search(rated, body)
                    .with("size", Json.of(metric.hits()))
                    .with("_source", rated.find("summary_fields").orElse(Json.of(false)));
            try {
                SearchResponse response = searches.search(
                        Caller.ofTask(request.access(), request.memory()),
                        parameters.indices(),
                        new JsonSearch(search, parameters),
                        parameters.options(search));
                List<OptionalInt> found = response.hits().hits().stream()
                        .map(hit -> ratings.get(DocumentKey.of(hit)))
                        .map(rating -> rating == null ? OptionalInt.empty() : OptionalInt.of(rating))
                        .toList();
                evaluations.put(id, new Evaluation(response, found, metric.score(found, ratings.values())));
            } catch (SearchPhaseException failure) {
                failures.put(id, ShardFailureWriter.response(failure));
            } catch (SearchException failure) {
                failures.put(id, RestResponse.error(failure));
            }
        }
        return RestResponse.object(json -> {
            json.writeNumberProperty(
                    "metric_score",
                    evaluations.values().stream()
                            .mapToDouble(each -> each.score.value())
                            .average()
                            .orElse(Double.NaN));
            JsonMembers.writeByKey(json, "details", evaluations, evaluation -> write(evaluation, metric, json));
            json.writeObjectPropertyStart("failures");
            failures.forEach((id, failure) -> failure.body().write(json.writeName(id)));
            json.writeEndObject();
        });
    }

    private static Map<DocumentKey, Integer> ratings(Json rated) {
        Map<DocumentKey, Integer> ratings = new HashMap<>();
        for (Json rating : rated.required("ratings").asList()) {
            DocumentKey key = new DocumentKey(
                    rating.required("_index").asText(), rating.required("_id").asText());
            if (ratings.put(key, rating.required("rating").asInt()) != null) {
                throw rating.invalid("Found duplicate rated document key [" + key.index + "/" + key.id + "]");
            }
        }
        return ratings;
    }

    private Json search(Json rated, Json body) {
        Optional<String> id = rated.find("template_id").map(Json::asText);
        if (id.isEmpty()) {
            return rated.required("request");
        }
        Json template = body.valuesAt("templates").stream()
                .filter(each -> each.required("id").asText().equals(id.get()))
                .findFirst()
                .orElseThrow(() -> rated.invalid("no such template [" + id.get() + "]"))
                .required("template");
        return templates.render(template.with("params", rated.required("params")));
    }

    private static void write(Evaluation evaluation, RankMetric metric, JsonGenerator json) {
        List<SearchHit> hits = evaluation.response.hits().hits();
        json.writeNumberProperty("metric_score", evaluation.score.value());
        json.writeArrayPropertyStart("unrated_docs");
        for (int i = 0; i < hits.size(); i++) {
            if (evaluation.ratings.get(i).isEmpty()) {
                DocumentKey key = DocumentKey.of(hits.get(i));
                json.writeStartObject()
                        .writeStringProperty("_index", key.index)
                        .writeStringProperty("_id", key.id)
                        .writeEndObject();
            }
        }
        json.writeEndArray().writeArrayPropertyStart("hits");
        HitWriter writer = new HitWriter(evaluation.response.plan().body(), STYLE, json);
        for (int i = 0; i < hits.size(); i++) {
            json.writeStartObject().writeName("hit");
            writer.write(hits.get(i));
            json.writeName("rating");
            evaluation.ratings.get(i).ifPresentOrElse(json::writeNumber, json::writeNull);
            json.writeEndObject();
        }
        json.writeEndArray().writeObjectPropertyStart("metric_details").writeObjectPropertyStart(metric.name());
        new TreeMap<>(evaluation.score.details()).forEach((name, value) -> {
            if (value instanceof Double fraction) {
                json.writeNumberProperty(name, fraction);
            } else {
                json.writeNumberProperty(name, value.longValue());
            }
        });
        json.writeEndObject().writeEndObject();
    }
}
