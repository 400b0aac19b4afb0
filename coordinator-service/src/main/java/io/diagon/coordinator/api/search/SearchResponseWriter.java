package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.cluster.RequestCost;
import io.diagon.coordinator.core.cluster.TimedPhase;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.model.PipelineTrace;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.ShardFailureWriter;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.reduce.AggregationWriter;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.InnerHits;
import io.diagon.protocol.search.SearchBody;
import io.diagon.text.LowerCase;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import tools.jackson.core.JsonGenerator;

/** Writes the response to a search. */
final class SearchResponseWriter {
    /**
     * The format that the URL parameters select.
     *
     * @param totalAsInteger whether {@code hits.total} is a plain number
     * @param typedKeys whether names of aggregations are prefixed with their types
     * @param scrollId empty: none
     */
    record Style(boolean totalAsInteger, boolean typedKeys, String scrollId) {}

    private SearchResponseWriter() {}

    /** @param withStatus whether the body has its status, as that of a template or of a search in {@code _msearch} */
    static RestResponse.JsonResponse render(SearchResponse response, Style style, boolean withStatus) {
        return render(response, style, withStatus, _ -> {});
    }

    /** Runs a search over several clusters, and returns its response or its error. Blocks. */
    static RestResponse.JsonResponse render(
            Supplier<CrossClusterSearches.Result> search, SearchParameters parameters, boolean withStatus) {
        try {
            CrossClusterSearches.Result result = search.get();
            return render(
                    result.response(),
                    parameters.style(result.scrollId()),
                    withStatus,
                    json -> writeClusters(result, json));
        } catch (SearchPhaseException failure) {
            return ShardFailureWriter.response(failure);
        } catch (SearchException failure) {
            return ShardFailureWriter.response(
                    ShardFailureWriter.ofAllShards(failure).orElseThrow(() -> failure));
        }
    }

    static void writeClusters(CrossClusterSearches.Result result, JsonGenerator json) {
        json.writeObjectPropertyStart("_clusters");
        json.writeNumberProperty("total", result.clusters());
        json.writeNumberProperty("successful", result.successful());
        json.writeNumberProperty("skipped", result.clusters() - result.successful());
        json.writeEndObject();
    }

    private static RestResponse.JsonResponse render(
            SearchResponse response, Style style, boolean withStatus, RestResponse.Body clusters) {
        return RestResponse.object(json -> {
            writeMembers(response, style, clusters, json);
            if (withStatus) {
                json.writeNumberProperty("status", 200);
            }
        });
    }

    private static void writeMembers(
            SearchResponse response, Style style, RestResponse.Body clusters, JsonGenerator json) {
        SearchBody body = response.plan().body();
        JsonMembers.writeIfAny(json, "_scroll_id", style.scrollId());
        JsonMembers.writeIfAny(json, "pit_id", body.getPitId());
        json.writeNumberProperty("took", response.tookMillis());
        if (body.getPhaseTook()) {
            writePhaseTook(response.plan().request().cancellation().cost(), json);
        }
        json.writeBooleanProperty("timed_out", response.timedOut());
        writeTerminatedEarly(response, json);
        if (response.reducePhases() > 1) {
            json.writeNumberProperty("num_reduce_phases", response.reducePhases());
        }
        writeShards(response, json);
        clusters.write(json);
        HitWriter writer = new HitWriter(body, style, json);
        writeHits(response, style, writer, json);
        if (body.getAggregationsCount() > 0) {
            json.writeObjectPropertyStart("aggregations");
            new AggregationWriter(json, style.typedKeys(), topHitsWriter(style, json))
                    .write(body.getAggregationsList(), response.aggregations());
            json.writeEndObject();
        }
        new SuggestWriter(style.typedKeys(), writer, json).write(body.getShard(), response.suggestions());
        if (body.getShard().getProfile()) {
            new ProfileWriter(json).write(response.profiles());
        }
        PipelineTrace trace = response.pipelineTrace();
        if (!trace.request().isEmpty() || !trace.response().isEmpty()) {
            json.writeArrayPropertyStart("processor_results");
            trace.request()
                    .forEach(step -> writeStep(
                            step, (name, request) -> RawJson.write(json.writeName(name), request.toBytes()), json));
            trace.response()
                    .forEach(step -> writeStep(
                            step, (name, hits) -> JsonMembers.writeArray(json, name, hits, writer::write), json));
            json.writeEndArray();
        }
    }

    private static <T> void writeStep(
            PipelineTrace.Step<T> step, BiConsumer<String, T> writeMember, JsonGenerator json) {
        PipelineTrace.Run run = step.run();
        json.writeStartObject().writeStringProperty("processor_name", run.type());
        JsonMembers.writeIfAny(json, "tag", Objects.toString(run.tag(), ""));
        json.writeNumberProperty("duration_millis", run.millis());
        json.writeStringProperty("status", run.error() == null ? "success" : "fail");
        writeMember.accept("input_data", step.input());
        if (run.error() == null) {
            writeMember.accept("output_data", step.output());
        } else {
            json.writeStringProperty("error", run.error()).writeNullProperty("output_data");
        }
        json.writeEndObject();
    }

    private static void writePhaseTook(RequestCost cost, JsonGenerator json) {
        json.writeObjectPropertyStart("phase_took");
        for (TimedPhase phase : TimedPhase.values()) {
            json.writeNumberProperty(LowerCase.of(phase.name()), cost.millis(phase));
        }
        json.writeEndObject();
    }

    static void writeTerminatedEarly(SearchResponse response, JsonGenerator json) {
        if (response.plan().body().getShard().getTerminateAfter() > 0) {
            json.writeBooleanProperty("terminated_early", response.terminatedEarly());
        }
    }

    static void writeHits(SearchResponse response, Style style, HitWriter writer, JsonGenerator json) {
        json.writeObjectPropertyStart("hits");
        if (response.plan().body().getReturnTotalHits()) {
            writeTotal(response.hits().total(), response.hits().totalIsLowerBound(), style.totalAsInteger(), json);
        } else if (style.totalAsInteger()) {
            json.writeNumberProperty("total", -1);
        }
        boolean hasPage = response.plan().body().getShard().getSize() > 0;
        writeScore(hasPage ? response.hits().maxScore() : Float.NaN, json.writeName("max_score"));
        json.writeArrayPropertyStart("hits");
        writer.writeAll(response.hits().hits());
        json.writeEndArray();
        json.writeEndObject();
    }

    static void writeShards(SearchResponse response, JsonGenerator json) {
        SearchPlan plan = response.plan();
        writeShards(plan.totalShards(), response.successfulShards(), plan.skipped(), response.failures(), json);
    }

    static void writeShards(int total, int successful, int skipped, List<ShardFailure> failures, JsonGenerator json) {
        json.writeObjectPropertyStart("_shards");
        json.writeNumberProperty("total", total);
        json.writeNumberProperty("successful", successful);
        json.writeNumberProperty("skipped", skipped);
        json.writeNumberProperty("failed", failures.size());
        if (!failures.isEmpty()) {
            List<ShardFailure> distinct = ShardFailureWriter.distinct(failures);
            JsonMembers.writeArray(json, "failures", distinct, failure -> ShardFailureWriter.write(failure, json));
        }
        json.writeEndObject();
    }

    private static AggregationWriter.TopHitsWriter topHitsWriter(Style style, JsonGenerator json) {
        IdentityHashMap<InnerHits, HitWriter> writers = new IdentityHashMap<>();
        return (request, hits) -> writers.computeIfAbsent(request, each -> new HitWriter(each, style, json))
                .write(hits, "", request.getFrom(), request.getSize());
    }

    static void writeTotal(long total, boolean isLowerBound, boolean asInteger, JsonGenerator json) {
        if (asInteger) {
            json.writeNumberProperty("total", total);
            return;
        }
        json.writeObjectPropertyStart("total");
        json.writeNumberProperty("value", total);
        json.writeStringProperty("relation", isLowerBound ? "gte" : "eq");
        json.writeEndObject();
    }

    /** @param score NaN: unknown */
    static void writeScore(float score, JsonGenerator json) {
        if (Float.isNaN(score)) {
            json.writeNull();
        } else {
            json.writeNumber(score);
        }
    }
}
