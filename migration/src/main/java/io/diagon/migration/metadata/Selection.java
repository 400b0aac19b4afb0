package io.diagon.migration.metadata;

import io.diagon.index.Wildcards;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The parts of the old cluster that the user wants to move. All lists have patterns with wildcards.
 *
 * @param indices names of indices and data streams; none: all but those of plugins
 * @param excluded names of any kind, or {@code kind:name}
 * @param partial indices that may move without the fields that their {@code _source} excludes
 * @param usersFile the absolute path of {@code internal_users.yml}; empty: none
 */
public record Selection(List<String> indices, List<String> excluded, List<String> partial, String usersFile) {
    /**
     * Plugins keep their own state under these names, and Diagon has no use for it. OpenSearch Dashboards does need
     * {@code .kibana}.
     */
    private static final Pattern OF_PLUGINS = Pattern.compile(
            "(\\.ds-)?(\\.(opendistro|opensearch(?!_dashboards)|plugins|ql-|tasks$|security|async-search|geoip|"
                    + "geospatial|ml-|monitoring"
                    + "|watch|triggered_watches|slm-|transform-|apm-|fleet|ltrstore|replication-|query_execution|"
                    + "logs-deprecation)"
                    + "|ilm-history|top_queries-).*");

    /** Returns why a thing does not move; empty if it moves. */
    public Optional<String> skips(Kind kind, String name) {
        if (matches(excluded, name) || matches(excluded, kind + ":" + name)) {
            return Optional.of("--exclude names it");
        }
        return OF_PLUGINS.matcher(name).matches() && !(kind == Kind.INDEX && indices.contains(name))
                ? Optional.of("it belongs to a plugin")
                : Optional.empty();
    }

    /** A backing index goes with its data stream. */
    public Optional<String> skips(OldIndex index) {
        return skips(index.names().toList());
    }

    /** @param names of an index, and of its data stream */
    public Optional<String> skips(List<String> names) {
        if (!indices.isEmpty() && names.stream().noneMatch(name -> matches(indices, name))) {
            return Optional.of("--index does not name it");
        }
        return names.stream().flatMap(name -> skips(Kind.INDEX, name).stream()).findFirst();
    }

    /** Whether neither {@link #indices} nor {@link #excluded} names the index. */
    public boolean overlooks(OldIndex index) {
        return skips(index).isPresent()
                && index.names().allMatch(name -> skips(Kind.INDEX, name).isEmpty());
    }

    /** Whether a pattern of {@link #partial} matches the index or its data stream. */
    public boolean allowsPartial(OldIndex index) {
        return index.names().anyMatch(name -> matches(partial, name));
    }

    private static boolean matches(List<String> patterns, String name) {
        return Wildcards.matchesAny(patterns, name);
    }
}
