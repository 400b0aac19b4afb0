package io.diagon.migration.metadata;

import io.diagon.client.RemoteCluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Finds the features that the old cluster uses and Diagon lacks, and the configuration that a migration leaves to the
 * operator.
 */
public final class PluginFeatures {
    /**
     * @param path of the API that lists the uses; empty: none
     * @param count points to their number, or to their list
     * @param index where the plugin stores them; empty: in no index of its own
     */
    private record Feature(String name, String path, String count, String index) {}

    private static final String HITS = "/hits/total/value";
    private static final List<Feature> MISSING = List.of(
            new Feature("destinations", "/_plugins/_alerting/destinations", "/totalDestinations", ""),
            new Feature(
                    "anomaly-detectors",
                    "/_plugins/_anomaly_detection/detectors/_search",
                    HITS,
                    ".opendistro-anomaly-detectors"),
            new Feature("models", "/_plugins/_ml/models/_search", HITS, ".plugins-ml-model"),
            new Feature(
                    "cross-cluster-replication", "/_plugins/_replication/follower_stats", "/num_syncing_indices", ""),
            new Feature("remote-clusters", "/_remote/info", "", ""),
            new Feature("security-analytics", "", "", ".opensearch-sap-detectors-config"),
            new Feature("watches", "", "", ".watches"));

    private static final Set<String> MISSING_LOGINS = Set.of("kerberos", "proxy");

    private PluginFeatures() {}

    /** @param cluster null: only the names of the indices tell */
    public static List<Finding> find(@Nullable RemoteCluster cluster, List<OldIndex> indices) {
        List<Finding> findings = new ArrayList<>();
        PluginApi plugins = cluster == null ? null : new PluginApi(cluster, findings);
        for (Feature feature : MISSING) {
            Object search = feature.path.endsWith("/_search") ? Map.of("query", Map.of("match_all", Map.of())) : null;
            JsonNode uses = plugins == null || feature.path.isEmpty()
                    ? MissingNode.getInstance()
                    : plugins.get(Kind.FEATURE, feature.path, search).at(feature.count);
            long count = uses.isContainer() ? uses.size() : uses.asLong(0);
            if (count > 0) {
                findings.add(lacks(feature.name, "has " + count));
            } else if (uses.isMissingNode()
                    && indices.stream().anyMatch(index -> index.name().equals(feature.index))) {
                findings.add(lacks(feature.name, "has their index " + feature.index));
            }
        }
        if (plugins != null) {
            findLogins(plugins);
            findConfiguration(plugins);
        }
        return findings;
    }

    private static Finding lacks(String feature, String use) {
        return Finding.blocks(Kind.FEATURE, feature, "Diagon lacks this feature, and the old cluster " + use);
    }

    private static void findLogins(PluginApi plugins) {
        JsonNode config = plugins.get(Kind.FEATURE, "/_plugins/_security/api/securityconfig", null);
        config.at("/config/dynamic/authc").forEachEntry((name, domain) -> {
            String type = domain.at("/http_authenticator/type").asString("");
            String backend = domain.at("/authentication_backend/type").asString("intern");
            if (!domain.path("http_enabled").asBoolean(true)) {
                return;
            }
            if (MISSING_LOGINS.contains(type)) {
                plugins.findings().add(lacks(type, "has the login " + name));
            } else if (!backend.startsWith("intern")) {
                plugins.findings().add(byHand(backend.equals("noop") ? type : backend, List.of(name)));
            }
        });
    }

    private static void findConfiguration(PluginApi plugins) {
        Function<String, JsonNode> read = path -> plugins.get(Kind.FEATURE, path, null);
        Map.of(
                        "cluster-settings",
                                read.apply("/_cluster/settings?flat_settings")
                                        .path("persistent")
                                        .propertyNames(),
                        "repositories", read.apply("/_snapshot").propertyNames(),
                        "snapshot-policies",
                                read.apply("/_plugins/_sm/policies").findValuesAsString("_id"))
                .forEach((feature, names) -> {
                    if (!names.isEmpty()) {
                        plugins.findings().add(byHand(feature, names));
                    }
                });
        Set<String> installed =
                new TreeSet<>(read.apply("/_cat/plugins?format=json").findValuesAsString("component"));
        if (!installed.isEmpty()) {
            plugins.findings().add(Finding.skipped(Kind.FEATURE, "plugins", "Diagon loads no plugins " + installed));
        }
    }

    private static Finding byHand(String feature, Collection<String> names) {
        return Finding.skipped(Kind.FEATURE, feature, "set these up by hand, if Diagon needs them " + names);
    }
}
