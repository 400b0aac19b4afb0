package io.diagon.coordinator.api.cluster;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ClusterMetrics;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.metrics.Exposition;
import java.nio.charset.StandardCharsets;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.stereotype.Component;

/**
 * {@code _prometheus/metrics}, the path of the Prometheus exporter plugin for OpenSearch. The port of the metrics has
 * the same as {@code /actuator/opensearch}, without a login.
 */
@Component
@WebEndpoint(id = "opensearch")
final class PrometheusEndpoint implements RestEndpoint {
    private final Exposition exposition;

    PrometheusEndpoint(ClusterMetrics metrics) {
        this.exposition = new Exposition(metrics::collect);
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get(
                "/_prometheus/metrics",
                Action.PROMETHEUS,
                request -> RestResponse.text(new String(text(), StandardCharsets.UTF_8)));
    }

    /** All clients without a login share one array. */
    @ReadOperation(produces = Exposition.CONTENT_TYPE)
    public byte[] text() {
        return exposition.text();
    }
}
