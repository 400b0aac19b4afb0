package io.diagon.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Corpus;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Tools;
import io.diagon.testing.WebhookReceiver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import tools.jackson.databind.json.JsonMapper;

/**
 * The console in a real browser, on a cluster of three data nodes. The file has over 400 lines because its cases share
 * this cluster, whose start is slow.
 */
class ConsoleTest {
    private static final String ZONE = "--diagon.node.attributes.zone=";
    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start() {
        Tools.require("chromium and chromium-driver", Browser.isInstalled());
        cluster = LocalCluster.start(1, 2, ZONE + "east");
        cluster.startNodes(Map.of("DIAGON_NODE_ARGS", ZONE + "west"), "data-node-2");
        cluster.awaitNodes(3);
        rest = cluster.rest();
        rest.put(
                "/_index_template/of-films",
                "{\"index_patterns\": [\"film*\"], \"template\": {\"aliases\": {\"movies\": {}}}}");
        createFilms(rest, "films");
        rest.get("/_cluster/health?wait_for_status=green");
    }

    /** 300 films, one a day. Every third is a drama, every second is about a river. */
    private static void createFilms(RestClient rest, String index) {
        rest.put("/" + index, """
            {"settings": {"number_of_shards": 3, "max_result_window": 500}, \
            "mappings": {"properties": {"title": {"type": "text"},
              "genre": {"type": "keyword"}, "released": {"type": "date"}, "minutes": {"type": "long"}, \
            "crew": {"properties": {"director": {"type": "keyword"}}}}}}""");
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < 300; i++) {
            bulk.append("""
                {"index": {"_id": "%d"}}
                {"title": "The %s <img src=x> %d", "genre": "%s", "released": "%s", "minutes": %d, \
                "crew": {"director": "Ada"}, "big": 9007199254740993}
                """.formatted(
                            i,
                            i % 2 == 0 ? "river" : "hill",
                            i,
                            List.of("drama", "comedy", "it's noir").get(i % 3),
                            LocalDate.of(2020, 1, 1).plusDays(i),
                            60 + i));
        }
        rest.bulk("/" + index + "/_bulk?refresh=true", bulk.toString());
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aSearchBecomesAMonitorWhoseAlertIsAcknowledged() {
        rest.put("/_cluster/settings", WebhookReceiver.ALLOW);
        rest.put("/shop", "{\"mappings\": {\"properties\": {\"at\": {\"type\": \"date\"}}}}");
        for (long minutes : List.of(1, 200)) {
            long millis =
                    System.currentTimeMillis() - Duration.ofMinutes(minutes).toMillis();
            rest.post("/shop/_doc?refresh", "{\"text\": \"payment failed\", \"at\": " + millis + "}");
        }
        try (WebhookReceiver receiver = new WebhookReceiver();
                Browser browser = new Browser(rest.base())) {
            browser.resize(1366, 768);
            browser.open("/_console/#/alerts");
            browser.click("button", "Create channel");
            browser.await("dialog label", "Recipients");
            assertThat(browser.isInView("dialog .primary", "Create channel")).isTrue();
            browser.type("ops", Keys.TAB, "Webhook");
            browser.await("dialog label", "URL");
            browser.type(Keys.TAB, receiver.url("ops"), Keys.ENTER);
            browser.await(".channels td", "Webhook");

            browser.open("/_console/#/explore?index=shop&q=failed");
            browser.click("button", "Create monitor");
            browser.await(".trial .title", texts -> texts.toString().matches("\\[[12] alerts? in the last 24 hours]"));
            assertThat(browser.isInView("dialog .primary", "Create monitor")).isTrue();
            browser.type("Payments", Keys.ENTER);
            browser.await(".monitors td", "Payments");
            String monitors = "/_plugins/_alerting/monitors/";
            String id = rest.post(monitors + "_search", "").findValue("_id").asString();
            rest.post(monitors + id + "/_execute", ""); // its first period may end in five minutes
            Poll.until("the message arrives", () -> !receiver.accepted("ops").isEmpty());
            assertThat(receiver.accepted("ops").getFirst()).startsWith("1 hits between");
            browser.click(".alert-list button", "Acknowledge");
            browser.await(".alert-list .badge", "Acknowledged");
            browser.click(".monitors button", "Delete");
            browser.click("dialog button.primary", "Delete");
            browser.await(".alert-list .badge", "Deleted");
            assertThat(browser.takeErrors()).isEmpty();
            ClusterContents.awaitEndOfJobs(rest); // a waiting message needs the receiver
        } finally {
            rest.ok("DELETE", "/shop,.diagon-*?expand_wildcards=all", "");
        }
    }

    @Test
    void liveShowsNewHitsOnTopAlsoOutsideTheTimeRange() {
        rest.put("/logs", """
            {"mappings": {"properties": {"text": {"type": "text"}, "at": {"type": "date"}}}}""");
        String log = "{\"text\": \"%s\", \"at\": \"%s\"}";
        rest.post("/logs/_doc?refresh", log.formatted("failed before", "2020-06-01"));
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console/#/explore?index=logs&q=failed&gte=at:2020-01-01");
            browser.await(".hits h2", "1 hit");
            browser.click("button", "Live");
            browser.await(".hits .empty", "Waiting for new hits");
            rest.post("/logs/_doc?refresh", log.formatted("failed <img src=x>", "2020-06-02"));
            rest.post("/logs/_doc?refresh", log.formatted("passed", "2020-06-03"));
            rest.post("/logs/_doc?refresh", log.formatted("failed late", "2019-01-01"));
            browser.await(".hits td.text", List.of("failed late", "failed <img src=x>")::equals);

            browser.click("button", "Live");
            browser.await(".hits h2", "2 hits");
        } finally {
            rest.ok("DELETE", "/logs", "");
        }
    }

    @Test
    void aRollupShowsItsGroupsAndItsHistogram() {
        String job = "/_plugins/_rollup/jobs/monthly";
        rest.put(job, """
            {"rollup": {"schedule": {"interval": {"period": 1, "unit": "Days"}}, "page_size": 100,
              "source_index": "films", "target_index": "monthly", "target_index_settings": {"number_of_replicas": 0},
              "dimensions": [{"date_histogram": {"source_field": "released", "calendar_interval": "1M"}},
                {"terms": {"source_field": "genre"}}, {"histogram": {"source_field": "minutes", "interval": 1000}}],
              "metrics": [{"source_field": "minutes", "metrics": [{"avg": {}}]}]}}""");
        try (Browser browser = new Browser(rest.base())) {
            Poll.until(
                    "the rollup has finished",
                    () -> rest.get(job + "/_explain").toString().contains("finished"));
            rest.post("/monthly/_refresh", "");
            browser.open("/_console/#/explore?index=monthly&sort=released:desc");
            browser.find(".hits, .failure", "");
            assertThat(browser.texts(".failure")).isEmpty();
            browser.await(".hits h2", "30 groups");
            assertThat(browser.texts(".hits th")).contains("genre", "_doc_count");
            browser.await(".hits td.date", "2020-09-");
            browser.await(".facet button", "drama100");

            browser.drag(".histogram .u-over", 0.25, 0.75);
            browser.await(".hits h2", "18 groups");
            browser.run("location.hash += '&chart=minutes&q=drama'");
            browser.await(".hits h2", "6 groups");
        } finally {
            rest.ok("DELETE", job, "");
            ClusterContents.awaitEndOfJobs(rest);
            rest.ok("DELETE", "/monthly,.diagon-*?expand_wildcards=all", "");
        }
    }

    @Test
    @Tag("full")
    void allViewsWorkWhileANodeIsKilled() {
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/");
            browser.await("h1", "All is well: 6 shards run on 3 data nodes.");
            assertThat(browser.texts(".zone h3")).containsExactly("Zone east", "Zone west");
            assertThat(browser.texts(".node .tile.primary-copy")).containsExactlyInAnyOrder("0", "1", "2");
            browser.await(".load canvas", plots -> plots.size() == 5);
            browser.await(".plot .values", texts -> texts.getLast().matches("\\d+ %"));

            cluster.killNode("data-node-2");
            browser.await("h1", "All data is available, but 2 replicas are missing.");
            browser.await(".node.left", "data-node-2");
            browser.await(".problem .explanation", "films shard");
            browser.await(".problem li", "If the pod is pending");
            browser.click(".tile.unassigned[title]", "");
            browser.await("dialog .explanation", "cannot allocate");
            browser.type(Keys.ESCAPE);
            browser.click("nav a", "Indices");
            browser.await("td .badge", "yellow");
            browser.click("nav a", "Explore");
            browser.await(".hits h2", "300 hits");
            browser.click("nav a", "Queries");
            browser.click("button", "Send");
            browser.await(".response .badge", "200");

            browser.click("nav a", "Cluster");
            cluster.startNodes(Map.of("DIAGON_NODE_ARGS", ZONE + "west"), "data-node-2");
            browser.await("h1", "All is well");
            assertThat(browser.texts(".problem")).isEmpty();
        }
    }

    @Test
    void theUsageOfWorkloadGroupsIsShown() {
        rest.put("/_wlm/workload_group", """
    {"name": "shop", "resiliency_mode": "soft", "resource_limits": {"cpu": 0.4}}""");
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console/#/workloads");
            browser.await(".workloads td", "cpu 40 %");
        }
    }

    @Test
    void expensiveSearchesAndSlowLogsAreShown() {
        rest.put("/_cluster/settings", "{\"persistent\": {\"search.insights.top_queries.cpu.top_n_size\": 100}}");
        rest.put("/films/_settings", "{\"search.slowlog.threshold.query.warn\": \"0ms\"}");
        rest.send("POST", "/films/_search", "{\"query\": {\"prefix\": {\"genre\": \"dra\"}}}", "X-Opaque-Id", "shop");
        rest.put("/films/_settings", "{\"search.slowlog.threshold.query.warn\": null}");
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console/#/insights");
            browser.click("button", "CPU");
            browser.await(".top-queries summary", "prefix{field{genre}");
            browser.await(".slow-log td", "shop");
        }
    }

    @Test
    void aPageThatBeginsWithTheLastHitOfThePageBeforeIsWhole() {
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console/#/explore?index=films&sort=minutes:asc");
            browser.await(".hits h2", "300 hits");
            browser.run("location.hash += '&q=19*'");
            browser.await(".hits h2", "11 hits");
            assertThat(browser.texts(".hits tr")).hasSize(12);
        }
    }

    @Test
    @Tag("full")
    void aNodeShowsItsRequestsToABucket() {
        rest.put("/_snapshot/bucket", "{\"type\": \"fs\", \"settings\": {\"location\": \"bucket\"}}");
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console/");
            browser.await(".storage dd", "requests");
        } finally {
            rest.ok("DELETE", "/_snapshot/bucket", "");
        }
    }

    @Test
    @Tag("full")
    void aClusterWithoutAMasterIsNotWell() {
        try (Browser browser = new Browser(rest.base())) {
            cluster.killNode("master-0");
            Poll.until(
                    "the coordinator misses the master",
                    () -> !rest.get("/_cluster/health")
                            .get("discovered_cluster_manager")
                            .asBoolean());
            browser.open("/_console/");
            browser.await("h1", "No master responds");
            browser.await(".problem.red", "DiagonNoElectedMaster");
        } finally {
            cluster.startNodes("master-0");
            Poll.until(
                    "the master is back",
                    () -> rest.get("/_cluster/health")
                            .get("discovered_cluster_manager")
                            .asBoolean());
        }
    }

    @Test
    @Tag("full")
    void aMoveShowsItsProgress() {
        rest.put(
                "/moving",
                "{\"settings\": {\"number_of_replicas\": 0, \"routing.allocation.require._name\": \"data-node-0\"}}");
        // These are more operations than the primary keeps in memory. So the move copies files, which have a limited
        // rate.
        rest.bulk("/moving/_bulk", new Corpus(1).bulk(0, 30_000));
        rest.post("/moving/_flush", "");
        rest.put("/_cluster/settings", "{\"transient\": {\"indices.recovery.max_bytes_per_sec\": \"20kb\"}}");
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console/");
            rest.put("/moving/_settings", "{\"routing.allocation.require._name\": \"data-node-1\"}");
            browser.await(".recoveries tr", "moving 0data-node-0data-node-1");
            browser.await(".node .tile.relocating", "0");
            rest.put("/_cluster/settings", "{\"transient\": {\"indices.recovery.max_bytes_per_sec\": null}}");
            browser.await(".recoveries", List::isEmpty);
        } finally {
            rest.ok("DELETE", "/moving", "");
        }
    }

    @Test
    void anIndexShowsItsDefinition() {
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console#/indices?index=films");
            browser.await(".detail tr", "└ directorkeyword Ada");
            browser.await(".detail tr", "9007199254740993");
            browser.await(
                    ".detail dt",
                    names -> names.equals(List.of("max_result_window", "number_of_shards", "movies", "of-films")));
            browser.await(".facts div", "Documents300");
        }
    }

    @Test
    void aRebuildIsTriedStartedAndSwitched() {
        rest.put("/prices", """
            {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {"price": {"type": "keyword"}}}}""");
        rest.put("/prices/_doc/good", "{\"price\": \"10\"}");
        rest.put("/prices/_doc/bad?refresh", "{\"price\": \"free\"}");
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console/#/indices?index=prices");
            browser.click(".field button", "price");
            browser.await("dialog[open] pre", "{\"price\": {\"type\": \"keyword\"}}");
            browser.click("dialog textarea", "");
            browser.control("a");
            browser.type("""
                {"mappings": {"properties": {"price": {"type": "double"}}}, "switch": "manual"}""");
            browser.await("dialog pre", "manual");
            browser.click("dialog button", "Dry run");
            browser.await(".dry-run td", "free");

            browser.click("dialog .primary:enabled", "Start");
            browser.await(".rebuild .badge", "blocked");
            browser.await(".rebuild td", "free");
            rest.ok("DELETE", "/prices/_doc/bad", "");
            browser.click(".rebuild button", "Switch");
            browser.click("dialog[open] .primary", "Switch");
            browser.await(".rebuild .badge", "done");
            browser.await(".detail .badge", "double");
            // A late result would create the index of tasks again, and other cases count the indices.
            Poll.until("the start and the switch have stored their results", () -> {
                rest.post("/.tasks/_refresh", "");
                return rest.get("/.tasks/_count").path("count").asInt() == 2;
            });
        } finally {
            rest.ok("DELETE", "/prices,.tasks?ignore_unavailable", "");
        }
    }

    @Test
    @Tag("full")
    void anIndexIsCreatedClosedAndDeletedByKeyboard() {
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console/");
            press(browser, "nav a", "Indices");
            press(browser, "button", "Create index");
            browser.await("dialog[open] pre", "PUT /");
            browser.type("drafts", Keys.TAB, "2");
            browser.await(
                    "dialog pre", "PUT /drafts {\"settings\": {\"number_of_shards\": 2, \"number_of_replicas\": 1}}");
            browser.type(Keys.ENTER);
            press(browser, "td a", "drafts");
            press(browser, "button", "Close");
            press(browser, "dialog[open] .primary", "Close");
            browser.await("h1", "closed");
            press(browser, "button", "Delete");
            browser.await("dialog[open] pre", "DELETE /drafts");
            browser.type("draft", Keys.ENTER);
            assertThat(rest.send("HEAD", "/drafts", "").status()).isEqualTo(200);
            browser.type("s");
            browser.await("dialog .primary:enabled", "Delete");
            browser.type(Keys.ENTER);
            browser.await("h1", "1 index");

            press(browser, "nav a", "Explore");
            press(browser, ".facet button", "drama");
            browser.await(".hits h2", "100 hits");
            press(browser, "td button", "JSON");
            browser.await("dialog .json", "drama");
        }
    }

    private static void press(Browser browser, String selector, String text) {
        browser.tabTo(selector, text);
        browser.type(Keys.ENTER);
    }

    @Test
    void aSearchByWordsFacetsAndTimeIsSharedAsALinkAndAsCurl() throws IOException {
        try (Browser browser = new Browser(rest.base())) {
            browser.open("/_console/#/explore?index=films");
            browser.click(".words", "");
            browser.type("river");
            browser.await(".hits h2", "150 hits");
            assertThat(browser.texts(".hits mark")).hasSize(20).containsOnly("river");
            assertThat(browser.texts(".hits td.text")).allMatch(text -> text.contains("<img src=x>"));
            browser.click(".facet button", "it's noir");
            browser.await(".hits h2", "50 hits");
            browser.click("th button", "minutes");
            browser.await(".hits tr:nth-child(2)", "The river <img src=x> 296");

            browser.drag(".histogram .u-over", 0.25, 0.75);
            browser.await(".chip", chips -> chips.size() == 3);
            browser.await(".hits h2", texts -> texts.getFirst().matches("2\\d hits.*"));
            String hits = browser.texts(".hits h2").getFirst().split(" ", -1)[0];
            Process curl = new ProcessBuilder("sh", "-c", browser.copy(".hits button", "Copy as curl")).start();
            assertThat(JsonMapper.shared()
                            .readTree(new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                            .at("/hits/total/value")
                            .asString())
                    .isEqualTo(hits);
            browser.reload();
            browser.await(".hits h2", hits + " hits");
        }
    }

    @Test
    @Tag("full")
    void theEditorCompletesPathsKeywordsAndFields() {
        try (Browser browser = editor("GET /fi")) {
            accept(browser, "films");
            browser.type("/_sear");
            accept(browser, "_search");
            browser.type(Keys.ENTER, "{\"ag");
            accept(browser, "aggregations");
            browser.type("\"a\": {\"date_h");
            accept(browser, "date_histogram");
            browser.type("\"calendar_interval\": \"month\", fie");
            accept(browser, "field");
            browser.type("rel");
            accept(browser, "released");
            browser.control(Keys.ENTER);

            browser.await(".aggregation tr", "2020-02-01T00:00:00.000Z29");
            browser.await(".aggregation canvas", plots -> plots.size() == 1);
        }
    }

    @Test
    @Tag("full")
    void sqlAndPplAreCompletedAndShownAsTablesAndPlots() {
        try (Browser browser = editor("POST /_plugins/_ppl\n{\"query\": \"source=fi")) {
            accept(browser, "films");
            browser.type(" | timec");
            accept(browser, "timechart");
            browser.type(" timefield=released span=1M count() by gen");
            accept(browser, "genre");
            browser.control(Keys.ENTER);
            browser.await(".rows tr", "2020-01-01 00:00:00drama11");
            browser.click(".segments button", "Plot");
            browser.await(".rows canvas", plots -> plots.size() == 3);
            browser.click(".cm-content", "");
            browser.control("a");
            browser.type("POST /_plugins/_sql\n{\"query\": \"SELECT big FROM films f ORDER BY f.minu");
            accept(browser, "minutes");
            browser.control(Keys.ENTER);
            browser.await(".rows td", "9007199254740993");
            browser.type(", gender ");
            browser.control(Keys.ENTER);
            browser.await(".failure", "unknown field [gender]");
            browser.await(".cm-lintRange-error", List.of("gender")::equals);
            assertThat(browser.takeErrors()).singleElement().asString().contains("400");
        }
    }

    /** CodeMirror ignores Enter for a moment after its list has changed, so this uses the mouse. */
    private static void accept(Browser browser, String label) {
        browser.click(".cm-completionLabel", label);
    }

    private static Browser editor(String sheet) {
        Browser browser = new Browser(rest.base());
        browser.open("/_console/#/queries");
        browser.click(".cm-content", "");
        browser.control("a");
        browser.type(sheet);
        return browser;
    }

    @Test
    void severalRequestsAreSentAndErrorsAreMarkedAtTheirPlace() {
        try (Browser browser = editor("")) {
            paste(browser, """
                GET /films/_doc/1
                {"title": "a body must not make this a write"}

                # a comment
                GET films/_search
                {"profile": true, "query": {"bool": {"must": {"match": {"title": \"""a "river" flows\"""}}}}}

                GET films/_search
                {"size": 1,
                 "query": {"matc": {}}}
                """);
            browser.control("a");
            browser.control(Keys.ENTER);
            browser.await(".response .badge", badges -> badges.equals(List.of("200", "200", "400")));
            assertThat(browser.texts(".flame button"))
                    .anyMatch(bar -> bar.startsWith("bool"))
                    .anyMatch(bar -> bar.startsWith("match"));
            browser.await(".cm-lintRange-error", marks -> marks.equals(List.of("\"matc\"")));
            assertThat(browser.takeErrors()).singleElement().asString().contains("400");
            assertThat(rest.get("/films/_doc/1").get("_version").asInt()).isEqualTo(1);

            browser.type("GET _search", Keys.ESCAPE, Keys.ENTER, "{\"size\": 1 \"from\": 2", Keys.ESCAPE);
            browser.await(".cm-lintRange-error", marks -> marks.equals(List.of("\"from\"")));
        }
    }

    @Test
    void aDocumentInsertsNoElementAndAResponseIsNoScript() {
        rest.put("/hostile/_doc/1", """
            {"datarows": [], "schema": [{"name": {"\\u0063onstructor": null, "type": "marquee", "props": {}}}]}""");
        rest.put("/hostile/_alias/a", "{\"search_routing\": \"ran=1\"}");
        try (Browser browser = editor("")) {
            paste(browser, "GET /hostile/_source/1");
            browser.control(Keys.ENTER);
            browser.await(".response th", headers -> headers.size() == 1);
            assertThat(browser.texts("marquee")).isEmpty();

            browser.run("""
                const script = document.createElement('script'), result = document.createElement('samp');
                script.src = '../_cat/aliases/a?h=routing.search';
                script.onload = script.onerror = () => result.append(typeof ran);
                document.body.append(script, result)""");
            browser.await("body > samp", types -> types.equals(List.of("undefined")));
            assertThat(browser.takeErrors()).singleElement().asString().contains("MIME");
        } finally {
            rest.send("DELETE", "/hostile", "");
        }
    }

    private static void paste(Browser browser, String text) {
        browser.run("""
            const clipboardData = new DataTransfer();
            clipboardData.setData('text/plain', arguments[1]);
            arguments[0].dispatchEvent(new ClipboardEvent('paste', \
            {clipboardData}))""", browser.find(".cm-content", ""), text);
    }

    @Test
    @Tag("full")
    void aUserSeesOnlyWhatTheirRolePermits() {
        try (LocalCluster secure = LocalCluster.startSecure(1);
                Browser browser = new Browser(secure.rest().base())) {
            createFilms(secure.rest(), "films");
            createFilms(secure.rest(), "secret");
            secure.rest()
                    .put(
                            "/_plugins/_security/api/roles/viewer",
                            "{\"index_permissions\": [{\"index_patterns\": [\"films\"], "
                                    + "\"allowed_actions\": [\"read\"], \"fls\": [\"~minutes\"]}]}");
            secure.rest()
                    .put(
                            "/_plugins/_security/api/internalusers/ada",
                            "{\"password\": \"a long pässword 1\", \"opendistro_security_roles\": [\"viewer\"]}");

            browser.open("/");
            browser.await("input[name=user]:focus", "");
            browser.type("ada", Keys.TAB, "wrong", Keys.ENTER);
            browser.await(".failure", "");
            assertThat(browser.takeErrors()).singleElement().asString().contains("401");
            browser.control("a");
            browser.type("a long pässword 1", Keys.ENTER);

            browser.await("td a", names -> names.equals(List.of("films")));
            assertThat(browser.texts("nav a")).containsExactly("Indices", "Explore", "Queries");
            browser.click("td a", "films");
            browser.await(".field", "genre");
            assertThat(browser.texts(".field")).doesNotContain("minutes");
            assertThat(browser.texts("main > header button")).isEmpty();
            browser.click("a.button", "Explore");
            browser.await(".hits h2", "300 hits");
            assertThat(browser.texts(".searchbar option")).containsExactly("films");
            assertThat(browser.copy(".hits button", "Copy as curl"))
                    .contains("-u 'ada'")
                    .doesNotContain("ssword");
            browser.click("button", "Log out");
            browser.await(".login button", "Log in");
        }
    }
}
