package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.coordinator.core.changes.Polling;
import io.diagon.protocol.changes.ChangeCursor;
import io.diagon.testing.ClusterContents;
import io.diagon.testing.FeedReader;
import io.diagon.testing.Poll;
import io.diagon.testing.RandomWrites;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A reader of {@code _changes} gets each write and deletion once, or an error. */
class ChangesTest extends SharedClusterTest {
    private final RandomWrites writes = new RandomWrites(Suite.seed(), 300);

    @AfterEach
    void clear() {
        ClusterContents.delete(rest);
    }

    private static void create(String index, String settings) {
        rest.put("/" + index, "{\"settings\": {%s \"history.retention\": \"1h\"}}".formatted(settings));
    }

    private static FeedReader reader(String indices, String since) {
        return new FeedReader(rest::get, indices, since, 70).catchUp();
    }

    private void write(String index, int operations) {
        rest.bulk("/" + index + "/_bulk", writes.bulk(operations));
    }

    private static void assertRefused(String path, int status, String text) {
        RestClient.Response response = rest.send("GET", path, "");
        assertThat(response.text()).contains(text);
        assertThat(response.status()).isEqualTo(status);
    }

    @Test
    void aLateReaderGetsEachOperationOnceAfterMovesPromotionsAndSplits() {
        useDataNodes(3);
        create("orders", "\"number_of_replicas\": 1, \"number_of_shards\": 2,");
        FeedReader late = reader("orders", "now");
        write("orders", 500);
        rest.post("/orders/_flush", "");
        FeedReader halfway = reader("orders", "all");
        for (String node : rest.get("/_cat/allocation?format=json").findValuesAsString("node")) {
            write("orders", 100);
            rest.put("/orders/_settings", "{\"routing.allocation.exclude._name\": \"%s\"}".formatted(node));
            Poll.until(
                    "no copy is on " + node,
                    () -> !rest.text("GET", "/_cat/shards/orders", "").contains(node + "\n"));
        }
        rest.put(
                "/orders/_settings",
                "{\"routing.allocation.exclude._name\": null, \"routing.rebalance.enable\": \"none\"}");
        rest.get("/_cluster/health?wait_for_status=green&wait_for_no_relocating_shards=true");
        CompletableFuture<JsonNode> split = CompletableFuture.supplyAsync(
                () -> rest.post("/orders/_split", "{\"settings\": {\"number_of_shards\": 4}}"));
        int operations = 800;
        do {
            write("orders", 20);
            operations += 20;
            halfway.catchUp();
        } while (!split.isDone());
        split.join();

        late.assertEqualTo(rest, "orders");
        halfway.assertEqualTo(rest, "orders");
        assertThat(late.changes()).hasSize(operations);
        Map<String, List<Long>> byId = late.changes().stream()
                .collect(Collectors.groupingBy(
                        change -> change.path("_id").asString(),
                        Collectors.mapping(change -> change.path("_version").asLong(), Collectors.toList())));
        assertThat(byId.values()).allSatisfy(versions -> assertThat(versions).isSorted());
        assertThat(reader("orders", "0").changes()).containsExactlyInAnyOrderElementsOf(late.changes());
    }

    @Test
    void aReaderOfAPatternFollowsNewAndDeletedIndices() {
        create("logs-1", "");
        FeedReader reader = reader("logs-*", "now");
        write("logs-1", 50);
        create("logs-2", "");
        write("logs-2", 50);
        rest.post("/logs-1/_close", "");
        reader.catchUp();
        rest.post("/logs-1/_open", "");
        reader.assertEqualTo(rest, "logs-*");
        rest.ok("DELETE", "/logs-1", "");
        reader.assertEqualTo(rest, "logs-*");
        assertThat(reader.changes().getLast()).hasToString("{\"op\":\"delete_index\",\"_index\":\"logs-1\"}");
    }

    @Test
    void aReaderOfAnAliasFollowsItsSwap() {
        create("old", "");
        create("new", "");
        rest.put("/old/_alias/orders", "");
        FeedReader reader = reader("orders", "now");
        write("old", 50);
        write("new", 50);
        reader.catchUp();
        rest.post("/_aliases", """
            {"actions": [{"remove": {"index": "old", "alias": "orders"}},
              {"add": {"index": "new", "alias": "orders"}}]}""");
        reader.assertEqualTo(rest, "orders");
    }

    @Test
    void aNewReaderGetsNoDocumentWhoseDeletionIsNotRefreshed() {
        create("orders", "\"refresh_interval\": -1,");
        rest.put("/orders/_doc/gone", "{}");
        rest.bulk("/orders/_bulk?refresh", "{\"index\": {\"_id\": \"kept\"}}\n{}\n".repeat(1100));
        rest.ok("DELETE", "/orders/_doc/gone", "");
        reader("orders", "all").assertEqualTo(rest, "orders");
    }

    @Test
    void aTimeSelectsTheLaterChanges() {
        rest.put("/orders/_doc/before", "{}");
        rest.post("/orders/_flush", "");
        assertRefused("/orders/_changes", 400, "index.history.retention");
        rest.put("/orders/_settings", "{\"history.retention\": \"1h\"}");
        FeedReader all = reader("orders", "now");
        for (int i = 0; i < 4; i++) {
            write("orders", 30);
            rest.post("/orders/_flush", "");
        }
        long time = all.catchUp().changes().get(70).path("time").asLong();
        assertThat(reader("orders", Instant.ofEpochMilli(time).toString()).changes())
                .isEqualTo(all.changes().stream()
                        .filter(change -> change.path("time").asLong() >= time)
                        .toList());
        assertRefused("/orders/_changes?since=now-1d", 410, "cursor_expired_exception");
    }

    @Test
    void aReaderThatIsTooLateGetsAnErrorAndNoGap() {
        create("orders", "\"history.max_size\": \"1kb\",");
        String cursor = rest.get("/orders/_changes").path("cursor").asString();
        write("orders", 500);
        rest.post("/orders/_flush", "");
        write("orders", 5);
        assertRefused("/orders/_changes?since=" + cursor, 410, "no longer has the next change");
        reader("orders", "all").assertEqualTo(rest, "orders");

        rest.ok("DELETE", "/orders", "");
        create("orders", "");
        assertRefused("/orders/_changes?since=" + cursor, 410, "another index has taken its name");
        assertRefused("/orders/_changes?since=" + cursor.substring(0, cursor.length() - 3), 400, "no cursor");
    }

    @Test
    void aForcedPrimaryEndsTheCursors() {
        create("orders", "\"number_of_replicas\": 0,");
        String cursor = rest.get("/orders/_changes").path("cursor").asString();
        write("orders", 5);
        String node = rest.text("GET", "/_cat/shards/orders?h=node", "").strip();
        rest.post("/_cluster/reroute", """
            {"commands": [{"cancel": {"index": "orders", "shard": 0, "node": "%1$s", "allow_primary": true}},
              {"allocate_empty_primary": {"index": "orders", "shard": 0, "node": "%1$s", "accept_data_loss": true}}]}
            """.formatted(node));
        write("orders", 5);
        assertRefused("/orders/_changes?since=" + cursor, 410, "accepted the loss");
    }

    @Test
    void aWaitingReaderGetsTheNextChangeAsItIsStored() {
        rest.put("/orders", """
            {"settings": {"history.retention": "1h", "number_of_shards": 3}, "aliases": {"some": {"filter":
              {"term": {"a": 1}}}}, "mappings": {"_source": {"excludes": ["secret"]}}}""");
        String cursor = rest.get("/orders/_changes").path("cursor").asString();
        CompletableFuture<JsonNode> waiting = CompletableFuture.supplyAsync(
                () -> rest.post("/orders/_changes?wait=60s", "{\"since\": \"%s\"}".formatted(cursor)));
        rest.put("/orders/_doc/7?routing=r", "{\"a\": 1, \"secret\": 2}");
        assertThat(((ObjectNode) waiting.join().at("/changes/0"))
                        .without("time")
                        .toString())
                .isEqualTo("""
            {"op":"index","_index":"orders","_id":"7","_routing":"r","_version":1,"_seq_no":0,"_primary_term":1,\
            "_source":{"a":1}}""");
        assertRefused("/some/_changes", 400, "filter");
    }

    @Test
    void aCoordinatorLetsOnlySoManyReadersWait() {
        create("orders", "");
        String path = "/orders/_changes?wait=60s&since="
                + rest.get("/orders/_changes").path("cursor").asString();
        BlockingQueue<Integer> statuses = new LinkedBlockingQueue<>();
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, 300)
                    .forEach(_ -> readers.execute(
                            () -> statuses.add(rest.send("GET", path, "").status())));
            assertThat(Uninterruptibles.takeUninterruptibly(statuses)).isEqualTo(429);
            write("orders", 1);
        }
        assertThat(statuses).contains(200).isSubsetOf(200, 429);
    }

    @Test
    void aCursorFromANewerClusterStateIsNotMisread() throws InvalidProtocolBufferException {
        create("orders", "");
        ChangeCursor.Builder cursor = ChangeCursor.parseFrom(Base64.getUrlDecoder()
                        .decode(rest.get("/orders/_changes").path("cursor").asString()))
                .toBuilder();
        cursor.getStateBuilder().setVersion(cursor.getState().getVersion() + 1000);
        assertRefused("/orders/_changes?since=" + Polling.encode(cursor.build().toByteString()), 503, "newer than");
    }

    @Test
    void theTailHasEachNewHitOnce() {
        rest.put("/logs-1", "{\"settings\": {\"number_of_shards\": 3}}");
        rest.put("/logs-1/_doc/old?refresh", "{\"n\": 1}");
        String body = "{\"size\": 2, \"query\": {\"range\": {\"n\": {\"lt\": 50}}}}";
        String cursor = rest.post("/logs-*/_tail", body).path("cursor").asString();
        for (String index : List.of("logs-1", "logs-2")) {
            rest.bulk(
                    "/" + index + "/_bulk",
                    IntStream.range(40, 60)
                            .mapToObj("{\"index\": {}}\n{\"n\": %d}\n"::formatted)
                            .collect(Collectors.joining()));
        }
        List<String> ids = new ArrayList<>();
        while (ids.size() < 20) {
            JsonNode page = rest.post("/logs-*/_tail?wait=60s&since=" + cursor, body);
            assertThat(ids.addAll(page.findValuesAsString("_id"))).isTrue();
            cursor = page.path("cursor").asString();
        }
        assertThat(ids)
                .containsExactlyInAnyOrderElementsOf(
                        rest.get("/logs-*/_search?size=99&q=n:%5B40+TO+49%5D").findValuesAsString("_id"));
        assertThat(rest.post("/logs-*/_tail?since=" + cursor, body).path("hits"))
                .isEmpty();
        assertRefused("/logs-*/_tail?since=abcd", 400, "no cursor");
    }

    @Test
    void theTailHasTheWritesAfterARestore() {
        rest.put("/logs/_doc/restored", "{}");
        rest.put("/_snapshot/backup", "{\"type\": \"fs\", \"settings\": {\"location\": \"tail\"}}");
        rest.put("/_snapshot/backup/s?wait_for_completion", "{\"indices\": \"logs\"}");
        rest.put("/logs/_doc/lost?refresh", "{}");
        String cursor = rest.post("/logs*/_tail", "").path("cursor").asString();
        rest.post("/logs/_close", "");
        for (String index : List.of("logs", "logs-copy")) {
            rest.post(
                    "/_snapshot/backup/s/_restore?wait_for_completion",
                    "{\"rename_pattern\": \"logs\", \"rename_replacement\": \"%s\"}".formatted(index));
            rest.put("/" + index + "/_doc/new?refresh", "{}");
        }
        rest.post("/logs/_split", "{\"settings\": {\"number_of_shards\": 2}}");

        assertThat(rest.post("/logs*/_tail?since=" + cursor, "").findValuesAsString("_id"))
                .containsExactly("new", "new");
    }

    @Test
    void theTailHasTheUnreadDocumentsOfARebuiltIndexAfterARestore() {
        // The new index gets one operation for these three, so its sequence numbers are lower.
        for (int version = 0; version < 3; version++) {
            rest.put("/logs/_doc/read?refresh", "{}");
        }
        String cursor = rest.post("/logs/_tail", "").path("cursor").asString();
        rest.post("/logs/_rebuild", "{}");
        rest.put("/logs/_doc/unread", "{}");
        rest.put("/_snapshot/backup", "{\"type\": \"fs\", \"settings\": {\"location\": \"rebuilt\"}}");
        rest.put("/_snapshot/backup/s?wait_for_completion", "{\"indices\": \"logs\"}");
        rest.post("/logs/_close", "");
        rest.post("/_snapshot/backup/s/_restore?wait_for_completion", "");

        assertThat(rest.post("/logs/_tail?since=" + cursor, "").findValuesAsString("_id"))
                .containsExactly("unread");
    }

    @Test
    void anIndexSplitsItselfUnderItsReader() {
        create("orders", "\"number_of_replicas\": 0, \"auto_shard.max_size\": \"5kb\",");
        FeedReader reader = reader("orders", "now");
        write("orders", 2000);
        Poll.until(
                "the index has split",
                () -> rest.get("/_cluster/health/orders")
                                .path("active_primary_shards")
                                .asInt()
                        > 1);
        reader.assertEqualTo(rest, "orders");
    }
}
