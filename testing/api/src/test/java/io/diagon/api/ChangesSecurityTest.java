package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** {@code _changes}, {@code _tail} and {@code _rebuild} show a user only the data that a search shows. */
class ChangesSecurityTest extends SecureClusterTest {
    private static Client reader(String name, String rule) {
        return user(name, """
            {"index_permissions": [{"index_patterns": ["staff"], "allowed_actions": ["read"] %s}]}""".formatted(rule));
    }

    @Test
    void usersWithRulesGetNoLogAndOnlyTheirHits() {
        ADMIN.ok("PUT", "/staff", "{\"settings\": {\"history.retention\": \"1h\"}}");
        ADMIN.ok("PUT", "/secret", "{\"settings\": {\"history.retention\": \"1h\"}}");
        String ofAdmin =
                ADMIN.ok("GET", "/staff,secret/_changes", "").path("cursor").asString();
        Client whole = reader("whole", "");
        List<Client> limited = List.of(
                reader("dls", ", \"dls\": \"{\\\"term\\\": {\\\"team\\\": \\\"sales\\\"}}\", \"fls\": [\"~pay\"]"),
                reader("fls", ", \"fls\": [\"~pay\"]"),
                reader("masked", ", \"masked_fields\": [\"pay\"]"));
        String tail =
                limited.getFirst().ok("POST", "/*/_tail", "").path("cursor").asString();
        ADMIN.ok("PUT", "/staff/_doc/1", "{\"team\": \"sales\", \"pay\": \"hidden\"}");
        ADMIN.ok("PUT", "/staff/_doc/2?refresh", "{\"team\": \"hidden\"}");
        ADMIN.ok("PUT", "/secret/_doc/3?refresh", "{\"team\": \"sales\"}");

        assertThat(whole.ok("GET", "/*/_changes?since=" + ofAdmin, "").findValuesAsString("_id"))
                .containsExactly("1", "2");
        assertThat(whole.status("GET", "/secret/_changes", "")).isEqualTo(403);
        for (Client user : limited) {
            assertThat(user.status("GET", "/staff/_changes?since=all", "")).isEqualTo(403);
            assertThat(user.send("GET", "/*/_changes?since=" + ofAdmin, "").body())
                    .doesNotContain("team");
        }
        Supplier<?> hits = () ->
                limited.getFirst().ok("POST", "/*/_tail?since=" + tail, "").findValues("_source");
        assertThat(hits.get()).hasToString("[{\"team\":\"sales\"}]");
        ADMIN.ok("POST", "/staff/_rebuild", "{}");
        assertThat(hits.get()).as("of the old index").hasToString("[{\"team\":\"sales\"}]");
    }

    @Test
    void onlyAUserWithoutRulesRebuildsAnIndexOrSearchesTheNewOne() {
        ADMIN.ok("PUT", "/stock/_doc/1", "{\"pay\": \"hidden\"}");
        String role = "{\"index_permissions\": [{\"index_patterns\": [\"stock\"], \"allowed_actions\": [\"*\"] %s}]}";
        Client owner = user("owner", role.formatted(""));
        Client limited = user("limited", role.formatted(", \"fls\": [\"~pay\"]"));
        String body = """
            {"switch": "manual", "mappings": {"properties": {"pay": {"type": "text", "copy_to": "open"}}}}""";
        assertThat(limited.status("POST", "/stock/_rebuild", body)).isEqualTo(403);
        owner.ok("POST", "/stock/_rebuild", body);
        Poll.until(
                "the owner finds the copy",
                () -> owner.ok("GET", "/stock/_search?rebuilt&q=open:hidden", "")
                                .findValue("pay")
                        != null);
        assertThat(limited.status("GET", "/stock/_search?rebuilt", "")).isEqualTo(403);
        assertThat(limited.status("GET", "/stock/_rebuild", "")).isEqualTo(403);
        owner.ok("POST", "/stock/_rebuild/_switch", "");
        assertThat(limited.ok("GET", "/stock/_count?q=open:hidden", "")
                        .path("count")
                        .asInt())
                .isZero();
    }
}
