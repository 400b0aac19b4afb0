package io.diagon.migration.metadata;

import io.diagon.client.RemoteCluster;
import io.diagon.client.Response;
import io.diagon.client.Retries;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Reads the APIs of plugins. A cluster may lack one, or have it under the older name {@code _opendistro}. */
record PluginApi(RemoteCluster cluster, List<Finding> findings) {
    /**
     * Returns a missing node if there is no such API. A refusal becomes a finding, because things would stay behind
     * without a word.
     *
     * @param kind of the things that the API lists
     */
    JsonNode get(Kind kind, String path, @Nullable Object body) {
        for (String each : new LinkedHashSet<>(List.of(path, path.replace("/_plugins/", "/_opendistro/")))) {
            Response response = cluster.withoutRetries().send("GET", each, body);
            if (response.isOk()) {
                return response.json();
            }
            boolean hasFailed = response.status() == 500 && kind != Kind.FEATURE;
            if (response.status() == 401
                    || response.status() == 403
                    || hasFailed
                    || Retries.isTransient(response.status())) {
                findings.add(Finding.blocks(
                        kind, path.split("\\?", 2)[0], "the old cluster refuses the request: " + response.reason()));
                break;
            }
        }
        return MissingNode.getInstance();
    }
}
