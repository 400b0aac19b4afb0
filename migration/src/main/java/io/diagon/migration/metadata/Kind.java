package io.diagon.migration.metadata;

import io.diagon.client.RemoteCluster;
import java.util.Locale;

/**
 * The kinds of things in a cluster, in the order of their creation. Indices come before templates, because a template
 * would change them.
 */
public enum Kind {
    SCRIPT("/_scripts/"),
    PIPELINE("/_ingest/pipeline/"),
    SEARCH_PIPELINE("/_search/pipeline/"),
    INDEX("/"),
    COMPONENT_TEMPLATE("/_component_template/"),
    INDEX_TEMPLATE("/_index_template/"),
    TEMPLATE("/_template/"),
    CHANNEL("/_plugins/_notifications/configs/"),
    POLICY("/_plugins/_ism/policies/"),
    MONITOR("/_plugins/_alerting/monitors/"),
    WORKFLOW("/_plugins/_alerting/workflows/"),
    TRANSFORM("/_plugins/_transform/"),
    ROLLUP("/_plugins/_rollup/jobs/"),
    ACTION_GROUP("/_plugins/_security/api/actiongroups/"),
    TENANT("/_plugins/_security/api/tenants/"),
    ROLE("/_plugins/_security/api/roles/"),
    USER("/_plugins/_security/api/internalusers/"),
    ROLE_MAPPING("/_plugins/_security/api/rolesmapping/"),
    /** It has findings, but no definition. */
    FEATURE("");

    private final String path;

    Kind(String path) {
        this.path = path;
    }

    /** The REST path of the thing with this name. It escapes the name. */
    public String path(String name) {
        return path + RemoteCluster.escape(name);
    }

    /** The REST path of all things of this kind. */
    public String path() {
        return path.replaceFirst("/$", "");
    }

    /** Whether it is a job that writes into a {@code target_index}. Its body has one member, named as the kind. */
    public boolean hasTarget() {
        return this == TRANSFORM || this == ROLLUP;
    }

    /** Whether the API of the security plugin manages this kind. */
    public boolean needsSecurity() {
        return path.contains("/_security/");
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
