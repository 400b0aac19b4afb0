package io.diagon.testing;

import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Empties a cluster between tests. */
public final class ClusterContents {
    private ClusterContents() {}

    /**
     * Deletes indices, repositories, templates, pipelines, stored code, policies, jobs, channels, workload groups,
     * open searches and settings. Users and roles stay.
     */
    public static void delete(RestClient rest) {
        deleteJobs(rest);
        JsonNode settings = rest.get("/_cluster/settings");
        for (String scope : List.of("persistent", "transient")) {
            if (!settings.path(scope).isEmpty()) {
                rest.put("/_cluster/settings", "{\"" + scope + "\": {\"*\": null}}");
            }
        }
        rest.send("DELETE", "/_search/scroll/_all", "");
        rest.send("DELETE", "/_search/point_in_time/_all", "");
        rest.send("DELETE", "/_data_stream/*", "");
        deleteIndices(rest);
        for (String repository : rest.get("/_snapshot").propertyNames()) {
            rest.send("DELETE", "/_snapshot/" + repository + "/*", "");
            rest.ok("DELETE", "/_snapshot/" + repository, "");
        }
        for (String kind : List.of(
                "_template", "_index_template", "_component_template", "_ingest/pipeline", "_search/pipeline")) {
            // A read is cheaper than a command to the master, and most tests leave nothing.
            if (rest.send("GET", "/" + kind, "").text().matches("(?s).*:\\s*\\[?\\s*\\{.*")) {
                rest.ok("DELETE", "/" + kind + "/*", "");
            }
        }
        for (String policies : List.of("/_plugins/_ism/policies", "/_plugins/_sm/policies")) {
            for (JsonNode policy : rest.get(policies).path("policies")) {
                String name =
                        policy.at("/sm_policy/name").asString(policy.path("_id").asString());
                rest.ok("DELETE", policies + "/" + name, "");
            }
        }
        for (JsonNode group :
                rest.send("GET", "/_wlm/workload_group", "").json().path("workload_groups")) {
            rest.ok("DELETE", "/_wlm/workload_group/" + group.path("name").asString(), "");
        }
        JsonNode scripts = rest.get("/_cluster/state/metadata").at("/metadata/stored_scripts");
        scripts.propertyNames().forEach(name -> rest.ok("DELETE", "/_scripts/" + name, ""));
        rest.get("/_udf").propertyNames().forEach(name -> rest.ok("DELETE", "/_udf/" + name, ""));
    }

    private static void deleteJobs(RestClient rest) {
        String monitors = "/_plugins/_alerting/monitors/";
        JsonNode hits = rest.send("POST", monitors + "_search", "{\"size\": 10000}")
                .json()
                .at("/hits/hits");
        hits.valueStream()
                .sorted(Comparator.comparing(hit -> !hit.path("_source").has("workflow_type")))
                .forEach(hit -> rest.ok("DELETE", monitors + hit.path("_id").asString(), ""));
        boolean hadJobs = !hits.isEmpty();
        for (String path : List.of("/_plugins/_transform/", "/_plugins/_rollup/jobs/")) {
            for (JsonNode id : rest.send("GET", path + "?size=10000", "").json().findValues("_id")) {
                rest.ok("DELETE", path + id.asString() + (path.contains("transform") ? "?force" : ""), "");
                hadJobs = true;
            }
        }
        if (hadJobs) {
            awaitEndOfJobs(rest);
        }
        String configs = "/_plugins/_notifications/configs/";
        for (JsonNode config : rest.send("GET", configs, "").json().path("config_list")) {
            rest.ok("DELETE", configs + config.path("config_id").asString(), "");
        }
    }

    /** Waits until the deleted jobs have delivered everything. Before, they may create their indices again. */
    public static void awaitEndOfJobs(RestClient rest) {
        Poll.until("no job has a state", () -> {
            rest.send("POST", "/.diagon-jobs/_refresh", "");
            return rest.get("/.diagon-jobs/_count?ignore_unavailable")
                            .path("count")
                            .asInt()
                    == 0;
        });
    }

    /** Deletes all indices. This costs a tenth of the requests of {@link #delete}. */
    public static void deleteIndices(RestClient rest) {
        if (rest.send("DELETE", "/*?expand_wildcards=all", "").status() == 403) {
            rest.put(
                    "/_all/_settings?expand_wildcards=all",
                    "{\"index.blocks.read_only\": false, \"index.blocks.metadata\": false}");
            rest.ok("DELETE", "/*?expand_wildcards=all", "");
        }
    }
}
