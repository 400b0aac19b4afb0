package io.diagon.api;

import java.util.List;
import org.junit.jupiter.api.Test;
import static org.assertj.core.api.Assertions.assertThat;

/** Nobody sees more through {@code _changes} or {@code _tail} than through a search. */
class ChangesSecurityTest extends SecureClusterTest {
    private static Client reader(String name, String rule) {
        return user(name, """
            {"index_permissions": [{"index_patterns": ["staff"], "allowed_actions": ["read"] %s}]}""".formatted(rule));
    }

    @Test
    void usersWithRulesGetNoLogAndOnlyTheirHits() {
        ADMIN.ok("PUT", "/staff", "{\"settings\": {\"history.retention\": \"1h\"}}");
        ADMIN.ok("PUT", "/secret", "{\"settings\": {\"history.retention\": \"1h\"}}");
        String ofAdmin = ADMIN.ok("GET", "/staff,secret/_changes", "").path("cursor").asString();
        Client whole = reader("whole", "");
        List<Client> limited = List.of(
                reader("dls", ", \"dls\": \"{\\\"term\\\": {\\\"team\\\": \\\"sales\\\"}}\", \"fls\": [\"~pay\"]"),
                reader("fls", ", \"fls\": [\"~pay\"]"),
                reader("masked", ", \"masked_fields\": [\"pay\"]"));
        String tail = limited.getFirst().ok("POST", "/*/_tail", "").path("cursor").asString();
        ADMIN.ok("PUT", "/staff/_doc/1", "{\"team\": \"sales\", \"pay\": \"hidden\"}");
        ADMIN.ok("PUT", "/staff/_doc/2?refresh", "{\"team\": \"hidden\"}");
        ADMIN.ok("PUT", "/secret/_doc/3?refresh", "{\"team\": \"sales\"}");

        assertThat(whole.ok("GET", "/*/_changes?since=" + ofAdmin, "").findValuesAsString("_id"))
                .containsExactly("1", "2");
        assertThat(whole.status("GET", "/secret/_changes", "")).isEqualTo(403);
        for (Client user : limited) {
            assertThat(user.status("GET", "/staff/_changes?since=all", "")).isEqualTo(403);
            assertThat(user.send("GET", "/*/_changes?since=" + ofAdmin, "").body()).doesNotContain("team");
        }
        assertThat(limited.getFirst().ok("POST", "/*/_tail?since=" + tail, "").findValues("_source"))
                .hasToString("[{\"team\":\"sales\"}]");
    }
}
