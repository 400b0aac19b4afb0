package io.diagon.coordinator.api.ingest;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.ingest.IngestPipelines;
import io.diagon.ingest.Simulation;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.document.Metadata;
import io.diagon.ingest.pipeline.ProcessorTrace;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.text.LowerCase;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _ingest/pipeline/_simulate}. */
@Component
final class SimulateEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> VERBOSE = Parameter.flag("verbose");

    private final IngestPipelines pipelines;

    SimulateEndpoint(IngestPipelines pipelines) {
        this.pipelines = pipelines;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost("/_ingest/pipeline/_simulate", Action.SIMULATE_PIPELINE, this::simulate, VERBOSE);
        routes.getOrPost("/_ingest/pipeline/{id}/_simulate", Action.SIMULATE_PIPELINE, this::simulate, VERBOSE);
    }

    private RestResponse simulate(RestRequest request) {
        boolean isVerbose = request.get(VERBOSE, false);

        List<Simulation.Result> results = pipelines.call(() -> Simulation.parse(
                        JsonMaps.readObject(request.body(), request.memory()),
                        request.hasVariable("id") ? request.variable("id") : null,
                        pipelines)
                .run(isVerbose));
        return RestResponse.object(json -> JsonMembers.writeArray(json, "docs", results, result -> {
            if (isVerbose) {
                writeProcessors(result.processors(), json);
            } else {
                write(result, json);
            }
        }));
    }

    private static void write(Simulation.Result result, JsonGenerator json) {
        if (result.error() == null && result.document() == null) {
            json.writeNull();
            return;
        }
        json.writeStartObject();
        writeOutcome(result.document(), result.error(), json);
        json.writeEndObject();
    }

    private static void writeOutcome(
            @Nullable IngestDocument document, @Nullable SearchException error, JsonGenerator json) {
        if (error != null) {
            RestErrors.writeError(error, json);
        }
        if (document != null) {
            json.writeObjectPropertyStart("doc");
            for (String name : Metadata.NAMES) {
                Object value = document.fields().get(name);
                if (value != null) {
                    json.writeStringProperty(name, value.toString());
                }
            }
            json.writeObjectPropertyStart("_source");
            document.fields().forEach((name, value) -> {
                if (!Metadata.contains(name)) {
                    json.writeName(name);
                    JsonMaps.write(value, json);
                }
            });
            json.writeEndObject();
            json.writeName("_ingest");
            JsonMaps.write(document.ingest(), json);
            json.writeEndObject();
        }
    }

    private static void writeProcessors(List<ProcessorTrace.Result> results, JsonGenerator json) {
        json.writeStartObject();
        JsonMembers.writeObjects(json, "processor_results", results, result -> {
            json.writeStringProperty("processor_type", result.step().type());
            json.writeStringProperty("status", LowerCase.of(result.status().name()));
            if (result.step().description() != null) {
                json.writeStringProperty("description", result.step().description());
            }
            if (result.step().tag() != null) {
                json.writeStringProperty("tag", result.step().tag());
            }
            if (result.condition() != null) {
                json.writeObjectPropertyStart("if");
                json.writeStringProperty("condition", result.condition());
                json.writeBooleanProperty("result", result.status() != ProcessorTrace.Status.SKIPPED);
                json.writeEndObject();
            }
            if (result.status() == ProcessorTrace.Status.ERROR_IGNORED) {
                JsonMembers.writeObject(json, "ignored_error", () -> writeOutcome(null, result.error(), json));
                writeOutcome(result.document(), null, json);
            } else {
                writeOutcome(result.document(), result.error(), json);
            }
        });
        json.writeEndObject();
    }
}
