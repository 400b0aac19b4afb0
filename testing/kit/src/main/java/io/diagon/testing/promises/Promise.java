package io.diagon.testing.promises;

import static io.diagon.testing.promises.TableIndex.assertHits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.FeedReader;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.promises.TableIndex.Document;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The rows of the table. Each compares responses with the model of a {@link TableIndex}, in any state.
 *
 * <p>The file has over 400 lines, because Java keeps all constants of an enum in one file.
 */
public enum Promise {
    SCROLL {
        @Override
        Runnable begin(TableIndex index) {
            List<Runnable> scrolls = List.of(scroll(index, "_primary"), scroll(index, "_replica_first"));
            return () -> scrolls.forEach(Runnable::run);
        }

        @Override
        void check(TableIndex index) {
            scroll(index, "").run();
        }

        private Runnable scroll(TableIndex index, String preference) {
            List<ObjectNode> expected = index.sources(_ -> true);
            JsonNode first = index.post("_search?scroll=5m&size=25&sort=n&preference=" + preference, "");
            String id = "{\"scroll_id\": " + first.get("_scroll_id") + "}";
            return () -> {
                List<JsonNode> found = new ArrayList<>();
                try {
                    JsonNode page = first;
                    while (found.addAll(page.findValues("_source")) && found.size() <= expected.size()) {
                        page = index.send("POST", "/_search/scroll?scroll=5m", id);
                    }
                } finally {
                    index.send("DELETE", "/_search/scroll", id, 404);
                }
                assertThat(found).containsExactlyElementsOf(expected);
            };
        }
    },
    POINT_IN_TIME {
        @Override
        Runnable begin(TableIndex index) {
            List<ObjectNode> expected = index.sources(document -> document.n() > 9);
            JsonNode id = index.post("_search/point_in_time?keep_alive=5m", "").path("pit_id");
            return () -> {
                try {
                    assertHits(
                            index.send("POST", "/_search?allow_partial_search_results=false", """
                        {"pit": {"id": %s}, "size": 1000, "sort": "n", "search_after": [9]}""".formatted(id)),
                            expected);
                } finally {
                    index.send("DELETE", "/_search/point_in_time", "{\"pit_id\": [" + id + "]}", 404);
                }
            };
        }

        @Override
        void check(TableIndex index) {
            begin(index).run();
        }
    },
    GET {
        @Override
        void check(TableIndex index) {
            assertHits(index.send("GET", index.path(1), ""), index.sources(document -> document.n() == 1));
            assertHits(index.send("GET", index.path(0), "", 404), List.of());
            String ids = "{\"ids\": "
                    + IntStream.range(0, 130).mapToObj("\"%d\""::formatted).toList() + "}";
            assertHits(index.send("POST", "/" + index.concreteName + "/_mget", ids), index.sources(_ -> true));
        }
    },
    SEARCH {
        @Override
        void check(TableIndex index) {
            assertHits(
                    index.post("_search?pre_filter_shard_size=1&size=1000&sort=n", """
                {"query": {"bool": {"filter": [{"range": {"@timestamp": {"gte": "2020-01-01"}}},
                   {"nested": {"path": "parts", "query": {"range": {"parts.size": {"gte": 0, "lt": 70}}}}}]}}}"""),
                    index.sources(document -> document.n() >= 20 && document.n() < 70));
            assertThat(index.post("_count", "").path("count").asInt()).isEqualTo(index.model.size());
            JsonNode sum = index.post("_search?size=0", "{\"aggs\": {\"n\": {\"sum\": {\"field\": \"n\"}}}}");
            assertThat(sum.at("/aggregations/n/value").asInt())
                    .isEqualTo(index.model.keySet().stream().mapToInt(n -> n).sum());
        }
    },
    EXPORT {
        @Override
        void check(TableIndex index) {
            assertThat(export(index, "_source")).containsExactlyInAnyOrderElementsOf(index.sources(_ -> true));
            assertThat(export(index, "n").map(JsonNode::asInt))
                    .containsExactlyInAnyOrderElementsOf(index.model.keySet());
        }

        private Stream<JsonNode> export(TableIndex index, String field) {
            String path = "/" + index.name + "/_export?format=ndjson";
            RestClient.Response response = index.cluster.rest().send("POST", path, "{\"fields\": \"" + field + "\"}");
            if (response.status() != 200) {
                throw new FailedRequestException(path, response);
            }
            return response.text()
                    .lines()
                    .map(line -> JsonMapper.shared().readTree(line).get(field));
        }
    },
    SQL {
        @Override
        void check(TableIndex index) {
            int north = index.sources(Document::isNorth).size();
            JsonNode response = index.send("POST", "/_plugins/_sql", """
                {"query": "SELECT tenant, COUNT(*) FROM `%s` GROUP BY tenant ORDER BY \
                tenant"}""".formatted(index.name));
            assertThat(response.path("datarows"))
                    .hasToString("[[\"north\",%d],[\"south\",%d]]", north, index.model.size() - north);
            JsonNode twoSearches = index.send("POST", "/_plugins/_sql", """
                {"query": "SELECT COUNT(*) FROM `%1$s` a JOIN `%1$s` b ON a.n = b.n"}""".formatted(index.name));
            assertThat(twoSearches.path("datarows")).hasToString("[[%d]]", index.model.size());
        }
    },
    ASYNCHRONOUS_SEARCH {
        @Override
        void check(TableIndex index) {
            JsonNode response = index.send(
                    "POST",
                    "/_plugins/_asynchronous_search?wait_for_completion_timeout=1m&size=1000&sort=n&index="
                            + index.name,
                    "");
            assertHits(response.path("response"), index.sources(_ -> true));
        }
    },

    /** It stands for all jobs that read new documents. The first run is before the state, and the second one in it. */
    TRANSFORM {
        @Override
        Runnable begin(TableIndex index) {
            String source = index.name;
            String target = create(index);
            return () -> {
                if (source.equals(index.name)) {
                    index.send("POST", PATH + target + "/_start", "");
                    assertGroups(index, target);
                }
                delete(index, target);
            };
        }

        @Override
        void check(TableIndex index) {
            String target = create(index);
            assertGroups(index, target);
            delete(index, target);
        }

        private void delete(TableIndex index, String target) {
            index.send("DELETE", PATH + target, "");
            index.send("DELETE", "/" + target, "");
        }

        private static final String PATH = "/_plugins/_transform/";

        private String create(TableIndex index) {
            String target = "groups-" + UUID.randomUUID();
            index.send("PUT", PATH + target, """
                {"transform": {"schedule": {"interval": {"period": 1, "unit": "Seconds"}}, "page_size": 50,
                  "source_index": "%s", "target_index": "%s", "groups": [{"terms":
                    {"source_field": "n"}}]}}""".formatted(index.name, target));
            awaitEnd(index, target);
            return target;
        }

        private void awaitEnd(TableIndex index, String target) {
            Poll.until("the transform has finished", () -> {
                assertThat(index.send("GET", PATH + target + "/_explain", "").toString())
                        .contains("finished");
                return true;
            });
        }

        private void assertGroups(TableIndex index, String target) {
            awaitEnd(index, target);
            index.send("POST", "/" + target + "/_refresh", "");
            assertThat(index.send("GET", "/" + target + "/_search?size=1000", "")
                            .findValues("n"))
                    .map(JsonNode::asInt)
                    .containsExactlyInAnyOrderElementsOf(index.model.keySet());
        }
    },

    CHANGES {
        @Override
        Runnable begin(TableIndex index) {
            String name = index.name;
            FeedReader reader = readAll(index);
            return () -> {
                if (name.equals(index.name)) {
                    assertThat(reader.catchUp().sources())
                            .containsExactlyInAnyOrderElementsOf(index.sources(_ -> true));
                }
            };
        }

        @Override
        void check(TableIndex index) {
            assertThat(readAll(index).sources()).containsExactlyInAnyOrderElementsOf(index.sources(_ -> true));
        }

        private FeedReader readAll(TableIndex index) {
            return new FeedReader(path -> index.send("GET", path, ""), index.name, "all", 50).catchUp();
        }
    },
    TAIL {
        @Override
        Runnable begin(TableIndex index) {
            index.post("_refresh", "");
            String name = index.name;
            int last = index.model.lastKey();
            String cursor = index.post("_tail", "").path("cursor").asString();
            return () -> {
                if (name.equals(index.name)) {
                    List<JsonNode> found = new ArrayList<>();
                    String since = cursor;
                    JsonNode page;
                    do {
                        page = index.post("_tail?since=" + since, "{\"query\": {\"range\": {\"n\": {\"gt\": 4}}}}");
                        found.addAll(page.findValues("_source"));
                        since = page.path("cursor").asString();
                    } while (page.path("has_more").asBoolean());
                    assertThat(found)
                            .containsExactlyInAnyOrderElementsOf(index.sources(document -> document.n() > last));
                }
            };
        }

        @Override
        void check(TableIndex index) {
            assertHits(
                    index.post(
                            "_tail?since="
                                    + index.post("_tail", "").path("cursor").asString(),
                            ""),
                    List.of());
        }
    },

    ALIAS_FILTERS {
        @Override
        Runnable begin(TableIndex index) {
            String alias = addAlias(index, "early");
            return () -> index.assertDocuments(alias, Document::isNorth);
        }

        @Override
        void check(TableIndex index) {
            index.assertDocuments(addAlias(index, "late"), Document::isNorth);
        }

        private String addAlias(TableIndex index, String start) {
            String alias = start + "-" + index.name;
            index.send("PUT", "/" + index.concreteName + "/_alias/" + alias, """
                {"filter": {"term": {"tenant": "north"}}}""");
            return alias;
        }
    },
    DOCUMENT_AND_FIELD_RULES {
        @Override
        void check(TableIndex index) {
            List<ObjectNode> visible = index.sources(Document::isNorth);
            visible.forEach(source -> source.remove("born"));
            String search = "/" + index.name + "/_search?size=1000&sort=n";
            assertHits(read(index, search), visible);
            assertHits(read(index, search + "&q=born:1980-06-01"), List.of());
            assertHits(read(index, index.path(1)), List.of());
            assertHits(read(index, index.path(2)), visible.subList(0, 1));
        }

        private JsonNode read(TableIndex index, String path) {
            return FailedRequestException.send(index.restricted, "GET", path, "", 404);
        }
    },
    /** A file takes effect at the reload and not before, and never if it is invalid. */
    RELOAD_OF_ANALYZERS {
        @Override
        void check(TableIndex index) {
            String reload = "/_plugins/_refresh_search_analyzers/" + index.name;
            for (String tenant : List.of("south", "north")) {
                index.writeSynonyms("up => " + tenant);
                assertThat(index.send("POST", reload, "").toString()).contains("with_synonyms");
                assertSynonym(index, tenant);
            }
            if (index.state.isEvent()) {
                return; // a new copy reads the file as it is
            }
            index.awaitState();
            index.writeSynonyms("a => b => c");
            try {
                assertThatThrownBy(() -> index.send("POST", reload, "")).isInstanceOf(FailedRequestException.class);
                assertSynonym(index, "north");
            } finally {
                index.writeSynonyms("up => north");
            }
        }

        private void assertSynonym(TableIndex index, String tenant) {
            assertHits(
                    index.post("_search?q=text:up&size=1000&sort=n", ""),
                    index.sources(document -> document.isNorth() == tenant.equals("north")));
        }
    },
    SNAPSHOT_AND_RESTORE {
        @Override
        void check(TableIndex index) {
            String copy = index.prefix + "-copy";
            index.restore(index.snapshot(), copy, """
                "include_aliases": false, "index_settings": {
                  "index.number_of_replicas": 0, "index.number_of_search_replicas": 0, "index.write.min_in_sync": 1,
                  "index.routing.allocation.include._name": "*", \
                "index.routing.allocation.exclude._name": \
                "%s"}""".formatted(String.join(",", index.cluster.restartable())));
            try {
                index.assertDocuments(copy, _ -> true);
            } finally {
                index.delete(copy);
            }
        }
    },
    /** No state is red. A lasting state is green, and then each copy has all documents. */
    TRUE_HEALTH {
        @Override
        void check(TableIndex index) {
            String status = index.state.isEvent() ? "yellow" : "green";
            index.send("GET", "/_cluster/health/" + index.name + "?timeout=0s&wait_for_status=" + status, "");
            if (!index.state.isEvent()) {
                int count = 0;
                List<JsonNode> copies = index.shards.copies();
                for (JsonNode copy : copies) {
                    String path = "/%s/_count?preference=_shards:%s%%7C_only_nodes:%s"
                            .formatted(
                                    index.concreteName,
                                    copy.get("shard"),
                                    copy.path("node").asString());
                    count += index.send("GET", path, "").path("count").asInt();
                }
                assertThat(count * index.shards.count()).isEqualTo((long) index.model.size() * copies.size());
            }
        }
    },
    COMPARE_AND_SET {
        @Override
        Runnable begin(TableIndex index) {
            JsonNode stale = index.send("GET", index.path(3), "");
            assertThat(replace(index, stale)).isTrue();
            JsonNode current = index.send("GET", index.path(3), "");
            return () -> {
                assertThat(replace(index, stale)).as("a stale version wins").isFalse();
                boolean isRebuilt = index.send("GET", "/" + index.name + "/_rebuild", "")
                        .toString()
                        .contains("done");
                assertThat(replace(index, current))
                        .as("the current version wins, unless a rebuild has given it other numbers")
                        .isEqualTo(!isRebuilt);
                assertThat(replace(index, current)).as("a version wins twice").isFalse();
            };
        }

        @Override
        void check(TableIndex index) {
            JsonNode current = index.send("GET", index.path(4), "");
            assertThat(replace(index, current)).as("the current version wins").isTrue();
            assertThat(replace(index, current)).as("a version wins twice").isFalse();
            index.assertDocuments(index.name, _ -> true);
        }

        private boolean replace(TableIndex index, JsonNode version) {
            Document next = index.document(version.at("/_source/n").asInt()).next();
            String path = "%s?refresh=true&if_seq_no=%s&if_primary_term=%s"
                    .formatted(index.path(next.n()), version.get("_seq_no"), version.get("_primary_term"));
            boolean hasWon =
                    index.send("PUT", path, next.source().toString(), 409).has("result");
            if (hasWon) {
                index.model.put(next.n(), next);
            }
            return hasWon;
        }
    },
    BY_QUERY {
        @Override
        void check(TableIndex index) {
            index.post("_update_by_query?refresh=true&scroll_size=4", """
                {"query": {"range": {"n": {"gte": 10, "lt": 20}}}, "script": "ctx._source.stock += 1"}""");
            index.model.subMap(10, 20).replaceAll((_, document) -> document.next());
            int first = Math.max(20, index.model.lastKey() - 2);
            index.post("_delete_by_query?refresh=true", "{\"query\": {\"range\": {\"n\": {\"gte\": " + first + "}}}}");
            index.model.tailMap(first).clear();
            index.assertDocuments(index.name, _ -> true);
        }
    };

    /** Whether the promise changes documents. Then no other one runs beside it. */
    boolean writes() {
        return this == COMPARE_AND_SET || this == BY_QUERY;
    }

    /** Runs before the index enters its state. Returns the check of what it carries into the state, if anything. */
    @Nullable
    Runnable begin(TableIndex index) {
        return null;
    }

    /** Runs in the state, maybe many times. */
    abstract void check(TableIndex index);
}
