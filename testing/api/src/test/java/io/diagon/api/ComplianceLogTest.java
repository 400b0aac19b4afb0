package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** The audit log has the events of watched fields and indices before the response is sent. */
class ComplianceLogTest extends SecureClusterTest {
    @BeforeAll
    static void fill() {
        ADMIN.ok("PUT", "/patients", """
            {"mappings": {"properties": {"visit": {"type": "nested"}}}}""");
        ADMIN.ok("PUT", "/patients/_doc/1?refresh", """
            {"room": 3, "visit": [{"fee": 5}], "age": 70}""");
    }

    @BeforeEach
    void watch() {
        ADMIN.ok("PUT", API + "audit/config", """
            {"compliance": {"internal_config": true, "read_watched_fields": {"pat*": ["age", "visit"]},
             "read_ignore_users": ["robot"], "write_watched_indices": ["bills"]}}""");
    }

    @AfterAll
    static void stopWatching() {
        ADMIN.ok("PUT", API + "audit/config", "{}");
    }

    private static List<String> events() {
        return Repository.read(directory.resolve("audit.json"))
                .lines()
                .filter(line -> line.contains("COMPLIANCE_"))
                .map(JsonMapper.shared()::readTree)
                .map(event -> Stream.of(
                                "category",
                                "compliance_operation",
                                "trace_doc_id",
                                "request_body",
                                "compliance_diff_content")
                        .map(name -> event.path("audit_" + name).asString(""))
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining(" ")))
                .map(event -> event.replace("COMPLIANCE_", "").replace("\"", ""))
                .toList();
    }

    private static List<String> eventsOf(Client user, String method, String path, String body) {
        int before = events().size();
        user.ok(method, path, body);
        return events().stream().skip(before).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        _doc/1                | ''                                           | 1 {age:[70],visit.fee:[5]}
        _search?scroll=1s     | {}                                           | 1 {age:[70],visit.fee:[5]}
        _search?size=0        | {"aggs": {"a": {"top_hits": {}}}}            | 1 {age:[70],visit.fee:[5]}
        _search?size=0        | {"aggs": {"a": {"terms": {"field": "age"}}}} | {age:[]}
        _search?_source=false | {"fields": ["age", "room"]}                  | 1 {age:[]}
        _search?_source=false | {"query": {"nested": {"path": "visit", \
        "query": {"match_all": {}}, "inner_hits": {}}}}                      | 1 {visit.fee:[5]}
        """)
    void aReadNamesTheWatchedFields(String path, String body, String event) {
        assertThat(eventsOf(ADMIN, "GET", "/patients/" + path, body)).containsExactly("DOC_READ " + event);
    }

    @Test
    @Tag("full")
    void sqlIsWatchedToo() {
        assertThat(eventsOf(ADMIN, "POST", "/_plugins/_sql", "{\"query\": \"SELECT age FROM patients\"}"))
                .anyMatch(event -> event.contains("age"));
    }

    @Test
    void otherFieldsAndIgnoredUsersLeaveNoEvent() {
        Client robot = user("robot", """
            {"index_permissions": [{"index_patterns": ["patients"], "allowed_actions": ["read"]}]}""");
        assertThat(eventsOf(robot, "GET", "/patients/_doc/1", "")).isEmpty();
        assertThat(eventsOf(ADMIN, "GET", "/patients/_search?_source=false&docvalue_fields=room", ""))
                .isEmpty();
    }

    @Test
    void eachChangeOfAWatchedIndexIsAnEvent() {
        String bulk = """
            {"index": {"_id": "a"}}
            {"n": 1}
            {"create": {"_id": "a"}}
            {}
            {"update": {"_id": "a"}}
            {"doc": {"n":2}}
            {"delete": {"_id": "a"}}
            {"index": {"_index": "unwatched"}}
            {}
            """;
        assertThat(eventsOf(ADMIN, "POST", "/bills/_bulk", bulk))
                .containsExactly("DOC_WRITE CREATE a {n: 1}", "DOC_WRITE UPDATE a {n:2}", "DOC_WRITE DELETE a");
    }

    @Test
    void aPatternMatchesAnAlias() {
        ADMIN.ok("PUT", "/ward", "{\"aliases\": {\"pat-ward\": {}}}");
        ADMIN.ok("PUT", "/ward/_doc/1", "{\"age\": 5}");
        assertThat(eventsOf(ADMIN, "GET", "/ward/_doc/1", "")).containsExactly("DOC_READ 1 {age:[5]}");
    }

    @Test
    void theSecurityApiIsWatched() {
        assertThat(eventsOf(ADMIN, "PUT", API + "roles/watched", "{}")).containsExactly("INTERNAL_CONFIG_WRITE roles");
        assertThat(eventsOf(ADMIN, "GET", API + "rolesmapping", ""))
                .containsExactly("INTERNAL_CONFIG_READ rolesmapping");
        assertThat(eventsOf(ADMIN, "GET", API + "user", "")).containsExactly("INTERNAL_CONFIG_READ internalusers");
    }

    @Test
    void aDiffHasTheChangeOfEachWrite() {
        ADMIN.ok("PUT", API + "audit/config", """
    {"compliance": {"write_log_diffs": true, "write_watched_indices": ["bills"]}}""");
        String bulk = """
    {"index": {"_id": "d"}}
    {"o": {"a/b": 1, "c": 2}}
    {"index": {"_id": "d"}}
    {"o":
    {"index": {"_id": "d"}}
    {"o": {"c": 2, "a/b": 1}}
    {"update": {"_id": "d"}}
    {"doc": {"o": {"a/b": null}}}
    {"delete": {"_id": "d"}}
    """;
        assertThat(eventsOf(ADMIN, "POST", "/bills/_bulk", bulk))
                .containsExactly(
                        "DOC_WRITE CREATE d [{op:add,path:/o,value:{a/b:1,c:2}}]",
                        "DOC_WRITE UPDATE d",
                        "DOC_WRITE UPDATE d [{op:replace,path:/o/a~1b,value:null}]",
                        "DOC_WRITE DELETE d [{op:remove,path:/o,value:{c:2,a/b:null}}]");
    }

    @Test
    void theConfigurationOfTheNodeIsLoggedWithoutSecrets() {
        ADMIN.ok("PUT", API + "audit/config", "{\"compliance\": {\"external_config\": true}}");

        Poll.until("the log has the event", () -> events().toString().contains("EXTERNAL_CONFIG"));
        assertThat(events().getLast()).contains("security.enabled:true", "password-file:******");
    }
}
