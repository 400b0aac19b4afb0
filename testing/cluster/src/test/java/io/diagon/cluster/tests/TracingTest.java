package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import io.diagon.testing.Corpus;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.TracesData;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A collector in this JVM gets the spans of three data nodes and two coordinators. */
class TracingTest {
    private static final int DATA_NODES = 3;

    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

    private final List<Span> spans = new CopyOnWriteArrayList<>();
    private final Set<String> nodes = ConcurrentHashMap.newKeySet();

    @Test
    @Tag("full")
    void theSpansOfARequestArriveAsOneTree() throws IOException {
        HttpServer collector = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/v1/traces", exchange -> {
            for (var node : TracesData.parseFrom(exchange.getRequestBody()).getResourceSpansList()) {
                node.getResource().getAttributesList().stream()
                        .filter(attribute -> attribute.getKey().equals("service.instance.id"))
                        .forEach(name -> nodes.add(name.getValue().getStringValue()));
                node.getScopeSpansList().forEach(scope -> spans.addAll(scope.getSpansList()));
            }
            exchange.sendResponseHeaders(200, -1);
        });
        collector.start();
        try (LocalCluster cluster = LocalCluster.start(
                1,
                DATA_NODES,
                "--diagon.tracing.sampling-probability=0",
                "--diagon.tracing.endpoint=http://127.0.0.1:"
                        + collector.getAddress().getPort() + "/v1/traces")) {
            RestClient rest = cluster.rest();
            rest.put(
                    "/traced",
                    "{\"settings\": {\"number_of_shards\": " + DATA_NODES
                            + ", \"number_of_replicas\": 0, \"search.slowlog.threshold.query.warn\": \"0ms\"}}");
            rest.bulk("/traced/_bulk?refresh=true", new Corpus(1).bulk(0, 100));
            rest.send(
                    "POST",
                    "/traced/_search",
                    "{}",
                    "traceparent",
                    "00-" + TRACE + "-b7ad6b7169203331-01",
                    "X-Opaque-Id",
                    "shop");

            String call = "diagon.v1.ShardSearchService/Query";
            String node = call + "(" + call + "(shard query(engine collect, engine compile, engine fetch, queue)))";
            String expected = "POST /{index}/_search(" + (node + ", ").repeat(DATA_NODES) + "reduce)";
            Poll.until("all spans have arrived", () -> spans.size() >= 2 + 7 * DATA_NODES);
            assertThat(children(ByteString.fromHex("b7ad6b7169203331"))).isEqualTo(expected);
            assertThat(spans).extracting(Span::getTraceId).containsOnly(ByteString.fromHex(TRACE));
            assertThat(nodes).hasSize(1 + DATA_NODES).contains("coordinator-0", "data-node-0", "data-node-1");
            assertThat(cluster.log("data-node-1")).contains("opaque_id[shop], trace_id[" + TRACE + "]");

            cluster.startNodes("coordinator-1");
            assertThat(cluster.http("coordinator-1")
                            .get("/_insights/top_queries")
                            .findValuesAsString("trace_id"))
                    .containsExactly(TRACE);
            rest.send("POST", "/traced/_doc", "{}", "traceparent", "00-" + TRACE + "-00000000000000aa-01");
            Poll.until(
                    "the write has its spans",
                    () -> children(ByteString.fromHex("00000000000000aa")).contains("Bulk(shard write(engine parse))"));
        } finally {
            collector.stop(0);
        }
    }

    private String children(ByteString parent) {
        return spans.stream()
                .filter(span -> span.getParentSpanId().equals(parent))
                .map(span -> (span.getName() + "(" + children(span.getSpanId()) + ")").replace("()", ""))
                .sorted()
                .collect(Collectors.joining(", "));
    }
}
