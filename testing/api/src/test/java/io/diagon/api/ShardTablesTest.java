package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The pages of {@code _list}, and the tables of replicas and segments. */
class ShardTablesTest extends SharedClusterTest {
    @BeforeAll
    static void createIndices() {
        useDataNodes(2);
        rest.put(
                "/old?wait_for_active_shards=all",
                "{\"settings\": {\"number_of_shards\": 2, \"number_of_replicas\": 1}}");
        rest.put("/new", "{\"settings\": {\"number_of_replicas\": 0}}");
    }

    private static List<String> pages(String path, String column) {
        List<String> pages = new ArrayList<>();
        for (String next = ""; ; ) {
            JsonNode page = rest.get(path + "&format=json" + next);
            pages.add(String.join(" ", page.findValuesAsString(column)));
            if (page.get("next_token").isNull()) {
                return pages;
            }
            next = "&next_token=" + page.get("next_token").asString();
        }
    }

    @Test
    void pagesFollowTheCreationTimeAndKeepTheCopiesOfAShardTogether() throws Exception {
        assertThat(pages("/_list/indices?size=1", "index")).containsExactly("old", "new");
        assertThat(pages("/_list/indices?size=1&sort=desc", "index")).containsExactly("new", "old");
        assertThat(pages("/_list/shards/old,new?size=3", "shard")).containsExactly("0 0", "1 1 0");
        assertThat(send("GET", "/_list/indices/new?h=index", "")).isEqualTo("new\nnext_token null\n");
        assertBadRequest("GET", "/_list/indices?next_token=null", "", "next_token");
    }

    @Test
    void aReplicaShowsItsLastTransfer() throws Exception {
        fill("old", 0, 10);
        String table = "/_cat/segment_replication?format=json&detailed&bytes=b";
        JsonNode rows = rest.get(table + "&shards=1");
        assertThat(rows.findValuesAsString("shardId")).containsExactly("[old][1]");
        assertThat(rows.at("/0/stage").asString()).isEqualTo("done");
        assertThat(rows.at("/0/bytes_behind").asString()).isEqualTo("0");
        assertThat(rows.at("/0/bytes_fetched").asLong())
                .isPositive()
                .isEqualTo(rows.at("/0/bytes").asLong());
        assertThat(rest.get(table + "&active_only")).isEmpty();
    }

    @Test
    void theHealthCountsTheShardsOfAZone() {
        JsonNode zone = rest.get("/_cluster/health?level=awareness_attributes&awareness_attribute=testattr")
                .at("/awareness_attributes/testattr/test");
        assertThat(zone.get("data_nodes").asInt()).isEqualTo(2);
        assertThat(zone.get("active_shards").asInt()).isEqualTo(5);
    }

    @Test
    void aPointInTimeKeepsItsSegmentsAfterAMerge() throws Exception {
        fill("new", 0, 3);
        String first = "{\"pit_id\": "
                + rest.post("/new/_search/point_in_time?keep_alive=1h", "").get("pit_id") + "}";
        fill("new", 2, 5);
        rest.post("/new/_forcemerge?max_num_segments=1", "");
        rest.post("/new/_search/point_in_time?keep_alive=1h", "");
        assertThat(send("GET", "/_cat/pit_segments?h=i,p,dc,dd", first)).isEqualTo("new p 3 0\n");
        assertThat(send("GET", "/_cat/pit_segments/_all?h=dc&s=dc", "")).isEqualTo("3\n5\n");
    }
}
