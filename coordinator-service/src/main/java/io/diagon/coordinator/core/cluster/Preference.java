package io.diagon.coordinator.core.cluster;

import static io.diagon.error.SearchException.invalid;

import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The {@code preference} of a request: which copies of a shard serve it.
 *
 * @param shardNumbers from {@code _shards:}; empty: all shards
 * @param nodes names, ids, patterns of either, or {@code attribute:value}
 * @param custom a string of the user's choice; requests with the same string use the same copies
 */
public record Preference(Set<Integer> shardNumbers, Kind kind, List<String> nodes, String custom) {
    enum Kind {
        ANY,
        LOCAL,
        ONLY_LOCAL,
        PRIMARY,
        PRIMARY_FIRST,
        REPLICA,
        REPLICA_FIRST,
        SEARCH_REPLICA,
        PREFER_NODES,
        ONLY_NODES,
        CUSTOM
    }

    /** How well a copy matches the preference. Excluded copies are never used. */
    enum Match {
        PREFERRED,
        FALLBACK,
        EXCLUDED
    }

    private static final String SHARDS = "_shards:";

    public static final Preference ANY = of(Set.of(), Kind.ANY);

    /**
     * Uses the primary while there is one. It has all acknowledged writes, and no write that may still be rolled back.
     */
    public static final Preference PRIMARY_FIRST = of(Set.of(), Kind.PRIMARY_FIRST);

    /** Takes OpenSearch's syntax. {@code _shards:0,1} comes first; another preference may follow after a bar. */
    public static Preference parse(String text) {
        if (!text.startsWith(SHARDS)) {
            return parse(text, Set.of());
        }
        int bar = text.indexOf('|');
        Set<Integer> shards = numbers(text.substring(SHARDS.length(), bar < 0 ? text.length() : bar), text);
        return parse(bar < 0 ? "" : text.substring(bar + 1), shards);
    }

    private static Preference parse(String text, Set<Integer> shards) {
        if (!text.startsWith("_")) {
            return text.isEmpty() ? of(shards, Kind.ANY) : new Preference(shards, Kind.CUSTOM, List.of(), text);
        }
        int colon = text.indexOf(':');
        return switch (colon < 0 ? text : text.substring(0, colon)) {
            case "_local" -> of(shards, Kind.LOCAL);
            case "_only_local" -> of(shards, Kind.ONLY_LOCAL);
            case "_primary" -> of(shards, Kind.PRIMARY);
            case "_primary_first" -> of(shards, Kind.PRIMARY_FIRST);
            case "_replica" -> of(shards, Kind.REPLICA);
            case "_replica_first" -> of(shards, Kind.REPLICA_FIRST);
            case "_search_replica" -> of(shards, Kind.SEARCH_REPLICA);
            case "_prefer_nodes" -> new Preference(shards, Kind.PREFER_NODES, names(text, colon), "");
            case "_only_nodes" -> new Preference(shards, Kind.ONLY_NODES, names(text, colon), "");
            default -> throw invalid("no Preference for [" + text + "]");
        };
    }

    private static Preference of(Set<Integer> shards, Kind kind) {
        return new Preference(shards, kind, List.of(), "");
    }

    /** The candidates that {@code _shards:} selects. */
    public SortedSet<Integer> shards(SortedSet<Integer> candidates) {
        if (shardNumbers.isEmpty()) {
            return candidates;
        }
        SortedSet<Integer> chosen = new TreeSet<>(candidates);
        chosen.retainAll(shardNumbers);
        return chosen;
    }

    /** Whether a custom string selects the copies. Such requests are neither balanced by load nor hedged. */
    public boolean isCustom() {
        return kind == Kind.CUSTOM;
    }

    /** Whether a shard without a copy on the named nodes is an error. */
    public boolean namesNodes() {
        return kind == Kind.ONLY_NODES;
    }

    Match match(Node node, ShardRouting copy, Predicate<Node> isLocal) {
        boolean primary = copy.getPrimary();
        return switch (kind) {
            case ANY, CUSTOM -> Match.PREFERRED;
            case LOCAL -> isLocal.test(node) ? Match.PREFERRED : Match.FALLBACK;
            case ONLY_LOCAL -> isLocal.test(node) ? Match.PREFERRED : Match.EXCLUDED;
            case PRIMARY -> primary ? Match.PREFERRED : Match.EXCLUDED;
            case PRIMARY_FIRST -> primary ? Match.PREFERRED : Match.FALLBACK;
            case SEARCH_REPLICA -> copy.getSearchOnly() ? Match.PREFERRED : Match.EXCLUDED;
            case REPLICA -> primary || copy.getSearchOnly() ? Match.EXCLUDED : Match.PREFERRED;
            case REPLICA_FIRST -> primary ? Match.FALLBACK : Match.PREFERRED;
            case PREFER_NODES -> isNamed(node) ? Match.PREFERRED : Match.FALLBACK;
            case ONLY_NODES -> isNamed(node) ? Match.PREFERRED : Match.EXCLUDED;
        };
    }

    private boolean isNamed(Node node) {
        for (String name : nodes) {
            int colon = name.indexOf(':');
            boolean matches = colon < 0
                    ? Wildcards.matches(name, node.getId()) || Wildcards.matches(name, node.getName())
                    : Wildcards.matches(
                            name.substring(colon + 1), node.getAttributesOrDefault(name.substring(0, colon), ""));
            if (matches) {
                return true;
            }
        }
        return false;
    }

    private static List<String> names(String text, int colon) {
        return colon < 0 ? List.of() : List.of(text.substring(colon + 1).split(",", -1));
    }

    private static Set<Integer> numbers(String list, String text) {
        Set<Integer> numbers = new TreeSet<>();
        try {
            for (String number : list.split(",", -1)) {
                numbers.add(Integer.parseInt(number.trim()));
            }
        } catch (NumberFormatException malformed) {
            throw invalid("malformed preference [" + text + "]");
        }
        return numbers;
    }
}
