package io.diagon.coordinator.api.insights;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.core.cluster.NodeResolver;
import io.diagon.coordinator.core.cluster.Registration;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _insights/top_queries}: joins the rankings of all coordinators. */
@Component
final class TopQueriesEndpoint implements RestEndpoint {
    private static final String PATH = "/_insights/top_queries";
    private static final Parameter<Metric> TYPE = Parameter.of("type", Metric::parse);
    private static final Parameter<Instant> FROM = Parameter.of("from", TopQueriesEndpoint::parseTime);
    private static final Parameter<Instant> TO = Parameter.of("to", TopQueriesEndpoint::parseTime);
    private static final Parameter<String> ID = Parameter.text("id");
    private static final Parameter<Boolean> VERBOSE = Parameter.flag("verbose");

    private final TopQueries queries;
    private final ClusterStateWatcher watcher;
    private final CoordinatorClient coordinators;
    private final String nodeId;

    TopQueriesEndpoint(
            TopQueries queries,
            ClusterStateWatcher watcher,
            CoordinatorClient coordinators,
            Registration registration) {
        this.queries = queries;
        this.watcher = watcher;
        this.coordinators = coordinators;
        this.nodeId = registration.id();
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of(PATH, PATH + "/{node}")) {
            routes.get(path, Action.TOP_QUERIES, this::get, TYPE, FROM, TO, ID, VERBOSE);
        }
    }

    private static Instant parseTime(String text) {
        try {
            return Instant.ofEpochMilli(OffsetDateTime.parse(text).toInstant().toEpochMilli());
        } catch (DateTimeException | ArithmeticException malformed) {
            throw invalid("a time must be like [2026-01-31T23:59:59.000Z], not [" + text + "]", malformed);
        }
    }

    private RestResponse get(RestRequest request) {
        Metric metric = request.get(TYPE, Metric.LATENCY);
        boolean isVerbose = request.get(VERBOSE, true);
        Instant from = request.get(FROM, Instant.EPOCH);
        Instant to = request.get(TO, Instant.EPOCH);
        if (request.has(FROM) != request.has(TO) || from.isAfter(to)) {
            throw invalid("a range of time needs [from] and a later [to]");
        }
        Ranking<RecordedSearch> ranking = queries.ranking(metric);
        var own = request.has(FROM)
                ? ranking.between(from.toEpochMilli(), to.toEpochMilli())
                : ranking.recent(System.currentTimeMillis());
        String forwarded = PATH + "/_local?type=" + metric.jsonName() + "&verbose=" + isVerbose
                + (request.has(FROM) ? "&from=" + from + "&to=" + to : "");
        List<Json> found = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (Node node : NodeResolver.resolve(watcher.current(), request.variableList("node"), nodeId)) {
            if (node.getId().equals(nodeId)) {
                own.forEach(entry -> found.add(Json.parse(
                        ByteString.copyFrom(RawJson.bytes(json -> write(entry, isVerbose, json))), request.memory())));
            } else if (node.getRolesList().contains(NodeRole.COORDINATOR)) {
                Optional.ofNullable(coordinators.ask(node, "GET", forwarded, request.memory()))
                        .flatMap(answer -> answer.find("top_queries"))
                        .ifPresentOrElse(others -> found.addAll(others.elements()), () -> silent.add(node.getName()));
            }
        }
        request.find(ID)
                .ifPresent(id ->
                        found.removeIf(query -> !query.required("id").asText().equals(id)));
        found.sort(Comparator.comparingDouble(
                query -> -average(query.required("measurements").required(metric.jsonName()))));
        return RestResponse.object(json -> {
            JsonMembers.writeArray(json, "top_queries", found, query -> RawJson.write(json, query.toBytes()));
            if (!silent.isEmpty()) {
                JsonMembers.writeTexts(json, "failed_nodes", silent);
            }
        });
    }

    private static double average(Json measurement) {
        return measurement.required("number").asDouble()
                / measurement.required("count").asLong();
    }

    private void write(Ranking.Entry<RecordedSearch> entry, boolean isVerbose, JsonGenerator json) {
        json.writeStartObject();
        json.writeNumberProperty("timestamp", entry.millis());
        json.writeStringProperty("node_id", nodeId);
        entry.query().write(isVerbose, json);
        json.writeStringProperty("group_by", entry.isGroup() ? "SIMILARITY" : "NONE");
        JsonMembers.writeByKey(json, "measurements", List.of(Metric.values()), Metric::jsonName, metric -> {
            json.writeNumberProperty("number", Math.round(entry.measurements().sum(metric)));
            json.writeNumberProperty("count", entry.measurements().count());
            json.writeStringProperty("aggregationType", entry.isGroup() ? "AVERAGE" : "NONE");
        });
        json.writeEndObject();
    }
}
