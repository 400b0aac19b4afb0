package io.diagon.coordinator.api.document;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.core.write.BulkExecutor.BulkResponse;
import io.diagon.coordinator.core.write.WriteMetrics;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.JsonMembers;
import java.time.Duration;
import java.util.List;
import org.springframework.stereotype.Component;

/** {@code _bulk}. */
@Component
final class BulkEndpoint implements RestEndpoint {
    private static final ParameterSet PARAMETERS = ParameterSet.of(
            WriteParameters.BULK,
            SourceParameters.FILTER,
            Parameter.withoutEffect("batch_size", "Ingest pipelines process one document at a time."));

    private final BulkExecutor executor;
    private final WriteMetrics metrics;

    BulkEndpoint(BulkExecutor executor, WriteMetrics metrics) {
        this.executor = executor;
        this.metrics = metrics;
    }

    @Override
    public void register(RestRoutes routes) {
        for (RestMethod method : List.of(RestMethod.POST, RestMethod.PUT)) {
            routes.on(method, "/_bulk", Action.BULK, this::bulk, PARAMETERS);
            routes.on(method, "/{index}/_bulk", Action.BULK, this::bulk, PARAMETERS);
        }
    }

    private RestResponse bulk(RestRequest request) {
        long start = System.nanoTime();
        BulkParser.Defaults defaults = new BulkParser.Defaults(
                request.variable("index", ""),
                request.get(WriteParameters.ROUTING, ""),
                request.get(WriteParameters.REQUIRE_ALIAS, false),
                request.find(WriteParameters.PIPELINE).orElse(null),
                SourceParameters.ofUpdate(request));
        BulkResponse bulk = executor.executeBulk(
                BulkParser.parse(request.body(), defaults, request.memory()), WriteParameters.options(request));
        List<BulkItemResponse> responses = bulk.items();
        metrics.recordBulk(responses.size(), request.body().size());
        long took = Duration.ofNanos(System.nanoTime() - start).toMillis();
        return RestResponse.object(json -> {
            json.writeNumberProperty("took", took);
            if (bulk.ingestMillis() >= 0) {
                json.writeNumberProperty("ingest_took", bulk.ingestMillis());
            }
            json.writeBooleanProperty("errors", responses.stream().anyMatch(BulkItemResponse::hasFailed));
            JsonMembers.writeArray(json, "items", responses, response -> WriteResponseWriter.writeItem(response, json));
        });
    }
}
