package io.diagon.migration.metadata;

import io.diagon.client.RemoteCluster;
import io.diagon.client.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the catalog of a running cluster. */
public final class LiveCatalog {
    private static final int PAGE = 1000;

    private LiveCatalog() {}

    /** Blocks for several requests. It uses only the users file of the selection; {@link Catalog#select} filters. */
    public static Catalog read(RemoteCluster cluster, Selection selection) {
        JsonNode metadata =
                cluster.get("/_cluster/state/metadata?expand_wildcards=all").path("metadata");
        JsonNode aliases = cluster.get("/_alias?expand_wildcards=all");
        PluginApi plugins = new PluginApi(cluster, new ArrayList<>());
        ClusterMetadata global = new ClusterMetadata(metadata);
        List<Definition> definitions = global.definitions();
        ObjectNode policies = Response.JSON.createObjectNode();
        for (JsonNode page : pages(plugins, "/_plugins/_ism/policies", "total_policies")) {
            page.path("policies")
                    .forEach(policy -> policies.set(policy.path("_id").asString(), policy.deepCopy()));
            page.path("policies")
                    .forEach(policy -> definitions.add(new Definition(
                            Kind.POLICY,
                            policy.path("_id").asString(),
                            policy.asObject().retain("policy"))));
        }
        // Transient settings come last, and win.
        List<String> switches = cluster.get("/_cluster/settings?flat_settings")
                .findValuesAsString("plugins.index_state_management.enabled");
        boolean isDisabled = !switches.isEmpty() && switches.getLast().equals("false");
        List<String> changing = policies.isEmpty() ? List.of() : findChanging(cluster);
        Map<String, JsonNode> managed = new HashMap<>();
        for (JsonNode page : pages(plugins, "/_plugins/_ism/explain", "total_managed_indices")) {
            page.forEachEntry((name, explanation) -> {
                boolean runs =
                        !(isDisabled && explanation.isObject()) && !isHalted(explanation) && !changing.contains(name);
                JsonNode index = metadata.path("indices").path(name);
                if (runs && runsNewestVersion(explanation, policies, index)) {
                    managed.put(name, explanation);
                } else {
                    String reason = "the index runs an older version of it, waits for another one, or is halted";
                    plugins.findings().add(Finding.skipped(Kind.POLICY, "of " + name, reason));
                }
            });
        }
        definitions.addAll(JobDefinitions.read(plugins));
        definitions.addAll(SecurityDefinitions.read(plugins, selection.usersFile()));
        List<OldIndex> indices = new ArrayList<>();
        metadata.path("indices")
                .forEachEntry((name, index) -> indices.add(global.index(
                        name,
                        index,
                        aliases.path(name).path("aliases"),
                        policy(managed.getOrDefault(name, MissingNode.getInstance())))));
        indices.sort(Comparator.comparing(OldIndex::name));
        return new Catalog(global.uuid(), definitions, indices, plugins.findings());
    }

    private static List<JsonNode> pages(PluginApi plugins, String path, String total) {
        List<JsonNode> pages = new ArrayList<>();
        do {
            pages.add(plugins.get(Kind.POLICY, path + "?size=" + PAGE + "&from=" + pages.size() * PAGE, null));
        } while (pages.getLast().path(total).asInt(0) > pages.size() * PAGE);
        return pages;
    }

    /** The indices with a pending {@code change_policy}. No API shows it, and security may hide this index. */
    private static List<String> findChanging(RemoteCluster cluster) {
        Response response = cluster.send(
                "GET",
                "/.opendistro-ism-config/_search?q=managed_index.change_policy.policy_id:*"
                        + "&_source=managed_index.index&size=10000&allow_partial_search_results=false",
                null);
        return response.status() == 403 || response.status() == 404
                ? List.of()
                : response.requireOk().json().path("hits").findValuesAsString("index");
    }

    /** Diagon gets only the newest version, which may delete the index earlier. */
    private static boolean runsNewestVersion(JsonNode explanation, JsonNode policies, JsonNode index) {
        JsonNode policy = policies.path(explanation.path("policy_id").asString(""));
        JsonNode version = explanation.path("policy_seq_no");
        if (version.asLong(0) < 0) { // older versions of OpenSearch show this for a policy from a template
            return policy.at("/policy/last_updated_time").asLong(Long.MAX_VALUE)
                    <= index.at("/settings/index/creation_date").asLong(0);
        }
        return !version.isNumber() || version.equals(policy.path("_seq_no"));
    }

    private static boolean isHalted(JsonNode explanation) {
        return explanation.at("/action/failed").asBoolean(false)
                || explanation.at("/retry_info/failed").asBoolean(false)
                || (!explanation.path("enabled").asBoolean(true)
                        && !explanation.path("policy_completed").asBoolean(false));
    }

    private static JsonNode policy(JsonNode explanation) {
        // OpenSearch shows no state for a completed policy, and during a transition.
        if (!explanation.path("policy_id").isString()
                || explanation.path("policy_completed").asBoolean(false)) {
            return MissingNode.getInstance();
        }
        ObjectNode policy = Response.JSON.createObjectNode().set("policy_id", explanation.path("policy_id"));
        explanation.at("/state/name").asOptional().ifPresent(state -> policy.set("state", state));
        explanation.at("/state/start_time").asOptional().ifPresent(time -> policy.set("start_time", time));
        if (explanation.path("transition_to").isString()) {
            policy.set("state", explanation.path("transition_to"));
        }
        return policy;
    }
}
