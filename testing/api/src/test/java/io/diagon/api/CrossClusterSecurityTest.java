package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The secure cluster is its own remote cluster {@code west}. */
class CrossClusterSecurityTest extends SecureClusterTest {
    private static JsonNode token;
    private static Client ann;

    /** Permits two indices, of {@code both} only a range of documents, and all fields but one. */
    private static String permissions(String index, String range, String hidden) {
        return """
            "index_permissions": [{"index_patterns": ["both", "%s"], "allowed_actions": ["read"],
              "dls": "{\\"range\\": {\\"n\\": {\\"%s\\": 2}}}", "fls": ["~%s"]}]""".formatted(index, range, hidden);
    }

    @BeforeAll
    static void connect() throws IOException {
        for (String document : List.of("both/_doc/1", "both/_doc/2", "both/_doc/3", "anns/_doc/2", "tokens/_doc/2")) {
            ADMIN.ok(
                    "PUT",
                    "/" + document + "?refresh",
                    "{\"n\": %s, \"x\": 1, \"y\": 1}".formatted(document.split("/")[2]));
        }
        ann = user("ann", "{\"cluster_permissions\": [\"*\"], " + permissions("anns", "gte", "x") + "}");
        token = ADMIN.ok("POST", API + "apitokens", """
            {"name": "east", "cluster_permissions": ["indices:data/read/remote"], %s}
            """.formatted(permissions("tokens", "lte", "y")));
        Files.writeString(directory.resolve("token"), token.get("token").asString() + "\n");
        ADMIN.ok("PUT", "/_cluster/settings", """
            {"persistent": {"cluster.remote": {"west.seeds": "127.0.0.1:%d", "other.seeds": "localhost:%1$d"}}}
            """.formatted(addresses.ports().getFirst()));
    }

    @AfterAll
    static void revokeToken() {
        ADMIN.ok("DELETE", API + "apitokens/" + token.get("id").asString(), "");
    }

    @Test
    void aUserSeesOnlyWhatTheTokenSeesToo() {
        assertThat(ann.ok("POST", "/west:*/_search", "{\"aggs\": {\"t\": {\"top_hits\": {}}}}")
                        .findValues("_source"))
                .hasToString("[{\"n\":2}, {\"n\":2}]");
        assertThat(ann.ok("POST", "/_plugins/_ppl", "{\"query\": \"source=west:* | dedup n | sort n\"}")
                        .get("datarows"))
                .hasToString("[[2]]");
        assertThat(ann.ok("GET", "/west:*/_field_caps?fields=n,x,y", "")
                        .get("fields")
                        .propertyNames())
                .containsExactly("n");
        assertThat(ann.ok("GET", "/_resolve/index/west:*", "").findValuesAsString("name"))
                .containsExactly("west:both");
        assertThat(ann.status("GET", "/west:anns/_search", "")).isEqualTo(403);
        assertThat(ann.status("GET", "/west:tokens/_search", "")).isEqualTo(403);
        assertThat(ADMIN.ok("GET", "/west:*/_count", "").get("count").asInt()).isEqualTo(3);
    }

    @Test
    void aScrollBelongsToItsUser() {
        String id = "{\"scroll_id\": "
                + ADMIN.ok("GET", "/west:both/_search?scroll=1m&size=1", "").get("_scroll_id") + "}";
        assertThat(ann.status("POST", "/_search/scroll", id)).isEqualTo(403);
        assertThat(ADMIN.ok("POST", "/_search/scroll", id).at("/hits/hits")).hasSize(1);
    }

    @Test
    void theTokenGoesToNoOtherAddress() {
        assertThat(ADMIN.send("GET", "/other:both/_search", "").body()).contains("must have each address");
    }
}
