package io.diagon.master.allocation;

import com.google.common.collect.Maps;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Allocation filters of the cluster and of the index: a node must match all {@code require} filters, one of the
 * {@code include} filters and none of the {@code exclude} filters. A filter matches the name, id, address or an
 * attribute of a node against a list of patterns with {@code *}.
 */
final class FilterDecider extends AllocationDecider {
    private static final Pattern FILTER = Pattern.compile("(require|include|exclude)\\.(.+)");

    FilterDecider() {
        super("filter");
    }

    @Override
    AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return matchFilters(round, index, node);
    }

    @Override
    AllocationDecision canRemain(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return matchFilters(round, index, node);
    }

    private AllocationDecision matchFilters(AllocationRound round, MutableIndexRouting index, Node node) {
        return mismatch(round.settings().all(), "cluster.routing.allocation.", node)
                .or(() -> mismatch(index.metadata().getSettingsMap(), "index.routing.allocation.", node))
                .map(this::no)
                .orElseGet(this::yes);
    }

    /** The first filter that excludes the node; empty if the node passes all filters. */
    private static Optional<String> mismatch(Map<String, String> settings, String prefix, Node node) {
        boolean included = true;
        String includeMismatch = "";
        for (Map.Entry<String, String> setting :
                new TreeMap<>(Maps.filterKeys(settings, key -> key.startsWith(prefix))).entrySet()) {
            var name = FILTER.matcher(setting.getKey().substring(prefix.length()));
            if (setting.getValue().isBlank() || !name.matches()) {
                continue;
            }
            boolean matches = matches(node, name.group(2), setting.getValue());
            switch (name.group(1)) {
                case "require" -> {
                    if (!matches) {
                        return Optional.of(describe(setting));
                    }
                }
                case "exclude" -> {
                    if (matches) {
                        return Optional.of(describe(setting));
                    }
                }
                default -> {
                    included = includeMismatch.isEmpty() ? matches : included || matches;
                    includeMismatch = describe(setting);
                }
            }
        }
        return included ? Optional.empty() : Optional.of(includeMismatch);
    }

    private static String describe(Map.Entry<String, String> setting) {
        return "node does not match [" + setting.getKey() + "] with [" + setting.getValue() + "]";
    }

    private static boolean matches(Node node, String attribute, String patterns) {
        String value =
                switch (attribute) {
                    case "_name" -> node.getName();
                    case "_id" -> node.getId();
                    case "_ip", "_host", "_host_ip", "_publish_ip" -> node.getHost();
                    default -> node.getAttributesOrDefault(attribute, "");
                };
        return !value.isEmpty()
                && Stream.of(patterns.split(",")).anyMatch(pattern -> Wildcards.matches(pattern.trim(), value));
    }
}
