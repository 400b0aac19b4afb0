package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatObject;

import io.diagon.testing.Suite;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class SecureSqlTest extends SecureClusterTest {
    private static final String ROLE = """
        {"cluster_permissions": ["cluster:admin/opensearch/sql"], "index_permissions": [{"index_patterns": ["whole"], \
        "allowed_actions": ["read"],
         "dls": "{\\"range\\": {\\"id\\": {\\"lt\\": 25}}}", "fls": ["~secret"]}]}""";

    private static final RandomSql random = new RandomSql();
    private static Client reader;

    private static JsonNode query(Client user, JsonNode body) {
        return JSON.readTree(
                user.send("POST", "/_plugins/_sql", body.toString()).body());
    }

    @BeforeAll
    static void fillIndices() {
        StringBuilder bulk = new StringBuilder();
        for (int id = 0; id < 50; id++) {
            ObjectNode document = random.document(id);
            bulk.append(id < 25 ? "{\"index\": {\"_index\": \"visible\"}}\n" + document + "\n" : "");
            bulk.append("{\"index\": {\"_index\": \"whole\"}}\n")
                    .append(document.put("secret", id))
                    .append('\n');
        }
        List.of("/whole", "/visible")
                .forEach(index -> ADMIN.ok("PUT", index, "{\"mappings\": " + RandomSql.MAPPINGS + "}"));
        ADMIN.ok("POST", "/_bulk?refresh", bulk.toString());
        reader = user("reader", ROLE);
    }

    @Test
    void aRestrictedUserGetsTheRowsOfAnIndexWithOnlyTheVisibleData() {
        for (int i = 0; i < Suite.volume(40, 20_000); i++) {
            String text = i == 0 ? "SELECT * FROM whole" : random.query("whole");
            assertThatObject(RandomSql.rows(text, query(reader, SqlTest.body(text))))
                    .as(text)
                    .usingEquals(RandomSql::areEqual)
                    .isEqualTo(RandomSql.rows(text, query(ADMIN, SqlTest.body(text.replace("whole", "visible")))));
        }
    }

    @Test
    void hiddenFieldsAndIndicesAreInNoAnswerAndNoHint() {
        for (String text : List.of("SHOW TABLES LIKE %", "DESCRIBE TABLES LIKE %", "SELECT secrets FROM whole")) {
            assertThat(query(reader, SqlTest.body(text)).toString().replace("secrets", ""))
                    .doesNotContain("secret", "visible");
        }
        assertThat(query(reader, SqlTest.body("SELECT 1 FROM whole WHERE id IN (SELECT id FROM visible)"))
                        .path("status")
                        .asInt())
                .isEqualTo(403);
    }

    @Test
    void aHiddenNestedFieldMatchesNothing() {
        ADMIN.ok("PUT", "/parts", "{\"mappings\": {\"properties\": {\"p\": {\"type\": \"nested\"}}}}");
        ADMIN.ok(
                "PUT",
                "/parts/_doc/1?refresh",
                "{\"id\": 1, \"t\": [\"b\", \"a\"], \"p\": {\"open\": 1, \"secret\": 1}}");
        Client user = user("parts", ROLE.replace("whole", "parts").replace("~secret", "~p.secret"));
        String text = "SELECT t.keyword, p FROM parts WHERE query_string('p.open:1 AND NOT p.secret:1')";
        assertThat(query(user, SqlTest.body(text)).path("datarows")).hasToString("[[[\"b\",\"a\"],[{\"open\":1}]]]");
        assertThat(query(ADMIN, SqlTest.body(text)).path("datarows")).hasToString("[]");
    }

    @Test
    void aRestrictedUserExportsOnlyTheSourcesOfASearch() {
        ADMIN.ok("POST", "/masked/_bulk?refresh", """
            {"index": {}}
            {"id": 1, "name": "Ann", "secret": 1}
            {"index": {}}
            {"id": 99, "name": "Bob"}
            """);
        Client user = user(
                "masked", ROLE.replace("whole", "masked").replace("\"fls", "\"masked_fields\": [\"name\"], \"fls"));
        JsonNode shown = user.ok("GET", "/_search", "").findValue("_source");
        assertThat(shown.toString()).doesNotContain("Ann", "secret");
        String path = "/_export?format=ndjson";
        assertThat(user.ok("GET", path, "").get("_source")).isEqualTo(shown);
        assertThat(user.ok("POST", path, "{\"fields\": \"*\"}")).isEqualTo(shown);
        assertThat(user.ok("POST", path, "{\"fields\": \"name.keyword\"}").get("name.keyword"))
                .isEqualTo(shown.get("name"));
        assertThat(user.send("POST", path, "{\"query\": {\"term\": {\"secret\": 1}}}")
                        .body())
                .isEmpty();
        assertThat(user.status("POST", path, "{\"fields\": \"secret\"}")).isEqualTo(400);
        assertThat(user.status("POST", "/visible" + path, "")).isEqualTo(403);
        JsonNode pit = ADMIN.ok("POST", "/masked/_search/point_in_time?keep_alive=1m", "")
                .get("pit_id");
        assertThat(user.status("POST", path, "{\"size\": 0, \"pit\": {\"id\": " + pit + "}}"))
                .isEqualTo(403);
    }

    @Test
    void aMaskedKeywordHasOnlyItsHashesInFiltersAndJoins() {
        ADMIN.ok("PUT", "/names", "{\"mappings\": {\"properties\": {\"k\": {\"type\": \"keyword\"}}}}");
        ADMIN.ok("PUT", "/names/_doc/1?refresh", "{\"id\": 1, \"k\": \"Zoe\"}");
        Client user =
                user("names", ROLE.replace("whole", "names").replace("\"fls", "\"masked_fields\": [\"k\"], \"fls"));
        String hash = user.ok("GET", "/names/_search", "").findValue("k").asString();
        Function<String, String> count = rest -> query(user, SqlTest.body("SELECT count(*) FROM names a " + rest))
                .at("/datarows/0/0")
                .toString();
        for (String guess : List.of(
                "k = 'Zoe'",
                "k LIKE 'Z%'",
                "k BETWEEN 'Z' AND 'Zz'",
                "upper(k) = 'ZOE'",
                "length(k) = 3",
                "if(k = 'Zoe', id, 0) = 1",
                "match(k, 'Zoe')",
                "k IS NULL")) {
            assertThat(count.apply("WHERE " + guess)).as(guess).isEqualTo("0");
        }
        assertThat(count.apply("WHERE k = '" + hash + "'"))
                .isEqualTo(user.ok("GET", "/names/_count?q=k:" + hash, "")
                        .get("count")
                        .toString());
        assertThat(count.apply("JOIN names b ON a.k = b.k")).isEqualTo("1");
    }

    @Test
    void aCursorBelongsToItsUser() {
        JsonNode cursor = query(ADMIN, SqlTest.body("SELECT id FROM whole").put("fetch_size", 2))
                .asObject()
                .retain("cursor");
        assertThat(query(reader, cursor).has("datarows")).isFalse();
        assertThat(reader.status("POST", "/_plugins/_sql/close", cursor.toString()))
                .isNotEqualTo(200);
        assertThat(query(ADMIN, cursor).path("size").asInt()).isEqualTo(2);
    }

    private static String ppl(Client user, String query) {
        return user.send("POST", "/_plugins/_ppl", SqlTest.body(query).toString())
                .body();
    }

    @Test
    void pplHasItsOwnPermissionAndTheSameRules() {
        Client analyst = user("analyst", ROLE.replace("/sql", "/ppl"));
        assertThat(ppl(reader, "source=whole")).contains("403");
        for (String commands : List.of(
                "| sort id | fields *",
                "30 | stats count()",
                "| bin id bins=3 | top id",
                "| sort - id | transpose",
                "| append [ source=whole ] | stats max(id)",
                "| lookup whole id | sort id")) {
            String text = "source=whole " + commands;
            assertThat(ppl(analyst, text))
                    .as(text)
                    .contains("datarows")
                    .isEqualTo(ppl(ADMIN, text.replace("whole", "visible")));
        }
        for (String text : List.of("describe *", "source=whole | fields secrets", "source=whole | fields id, sec*")) {
            assertThat(ppl(analyst, text).replace("secrets", "")).doesNotContain("secret", "visible");
        }
        for (String text : List.of("describe visible", "source=whole | lookup visible id")) {
            assertThat(ppl(analyst, text)).contains("403");
        }
    }
}
