package io.diagon.coordinator.core.index;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Resolves an index expression: names, aliases, data streams and patterns, separated by commas, and exclusions that begin with a minus. */
public final class IndexResolver {
    private IndexResolver() {}

    /** @throws SearchException INDEX_NOT_FOUND or INDEX_CLOSED, unless the options allow it */
    public static List<ResolvedIndex> resolve(ClusterState state, String expression, IndexOptions options) {
        Map<String, Resolution> resolved = new LinkedHashMap<>();
        boolean patternSeen = false;
        for (String part : parts(expression)) {
            if (part.startsWith("-") && patternSeen) {
                String excluded = part.substring(1);
                resolved.values()
                        .removeIf(each -> Wildcards.matches(excluded, each.index.getName())
                                || (each.index.hasBacking()
                                        && Wildcards.matches(
                                                excluded,
                                                each.index.getBacking().getDataStream())));
            } else if (part.indexOf('*') >= 0) {
                patternSeen = true;
                addMatching(state, part, options, resolved);
            } else {
                addNamed(state, part, options, resolved);
            }
        }
        if (resolved.isEmpty() && !options.allowNoIndices()) {
            throw notFound(expression);
        }
        return resolved.values().stream().map(Resolution::toResolvedIndex).toList();
    }

    /** Like {@link #resolve}, but a closed index is an error or skipped, also if a pattern expands to it. */
    public static List<ResolvedIndex> resolveOpen(ClusterState state, String expression, IndexOptions options) {
        List<ResolvedIndex> resolved = resolve(state, expression, options);
        List<ResolvedIndex> open = resolved.stream()
                .filter(index -> index.index().getState() == IndexMetadata.State.OPEN)
                .toList();
        if (open.size() < resolved.size() && !options.ignoreUnavailable()) {
            throw resolved.stream()
                    .filter(index -> !open.contains(index))
                    .map(index -> SearchException.indexClosed(index.index().getName()))
                    .findFirst()
                    .orElseThrow();
        }
        return open;
    }

    private static List<String> parts(String expression) {
        if (expression.isEmpty() || expression.equals("_all")) {
            return List.of("*");
        }
        List<String> parts = new ArrayList<>();
        for (String part : expression.split(",", -1)) {
            if (!part.isEmpty()) {
                parts.add(part.equals("_all") ? "*" : part);
            }
        }
        return parts;
    }

    private static void addMatching(
            ClusterState state, String pattern, IndexOptions options, Map<String, Resolution> resolved) {
        boolean matched = false;
        for (IndexMetadata index : state.indices().values()) {
            boolean open = index.getState() == IndexMetadata.State.OPEN;
            if (open ? !options.expandOpen() : !options.expandClosed()) {
                continue;
            }
            boolean hidden = IndexSettings.HIDDEN.in(index.getSettingsMap());
            if (matches(pattern, index.getName(), hidden, options)
                    || (index.hasBacking()
                            && Wildcards.matches(pattern, index.getBacking().getDataStream()))) {
                resolved.computeIfAbsent(index.getName(), name -> new Resolution(index))
                        .addWhole();
                matched = true;
                continue;
            }
            if (pattern.equals("*")) {
                continue; // "*" means every index, not every name: a visible alias does not reveal a hidden index
            }
            for (Map.Entry<String, AliasMetadata> alias : index.getAliasesMap().entrySet()) {
                if (matches(pattern, alias.getKey(), alias.getValue().getIsHidden(), options)) {
                    resolved.computeIfAbsent(index.getName(), name -> new Resolution(index))
                            .add(alias.getValue());
                    matched = true;
                }
            }
        }
        if (!matched && !options.allowNoIndices()) {
            throw notFound(pattern);
        }
    }

    /** A pattern that begins with a dot also matches hidden names that begin with a dot. */
    private static boolean matches(String pattern, String name, boolean hidden, IndexOptions options) {
        boolean visible = !hidden || options.expandHidden() || (name.startsWith(".") && pattern.startsWith("."));
        return visible && Wildcards.matches(pattern, name);
    }

    private static void addNamed(
            ClusterState state, String name, IndexOptions options, Map<String, Resolution> resolved) {
        IndexMetadata index = state.indices().get(name);
        if (index != null) {
            add(index, null, options, resolved);
            return;
        }
        List<IndexMetadata> members = state.members(name);
        members.forEach(member -> add(member, member.getAliasesMap().get(name), options, resolved));
        if (members.isEmpty() && !options.ignoreUnavailable()) {
            throw notFound(name);
        }
    }

    private static void add(
            IndexMetadata index,
            @Nullable AliasMetadata alias,
            IndexOptions options,
            Map<String, Resolution> resolved) {
        if (index.getState() == IndexMetadata.State.CLOSED && !options.expandClosed()) {
            if (options.ignoreUnavailable()) {
                return;
            }
            throw SearchException.indexClosed(index.getName());
        }
        Resolution entry = resolved.computeIfAbsent(index.getName(), name -> new Resolution(index));
        if (alias == null) {
            entry.addWhole();
        } else {
            entry.add(alias);
        }
    }

    private static SearchException notFound(String name) {
        return SearchException.noSuchIndex(name);
    }

    private static final class Resolution {
        private final IndexMetadata index;
        private final Set<ByteString> filters = new LinkedHashSet<>();
        private final Set<String> routing = new LinkedHashSet<>();
        private boolean unfiltered;
        private boolean unrouted;

        Resolution(IndexMetadata index) {
            this.index = index;
        }

        void addWhole() {
            unfiltered = true;
            unrouted = true;
        }

        void add(AliasMetadata alias) {
            if (alias.getFilter().isEmpty()) {
                unfiltered = true;
            } else {
                filters.add(alias.getFilter());
            }
            if (alias.getSearchRouting().isEmpty()) {
                unrouted = true;
            } else {
                routing.addAll(List.of(alias.getSearchRouting().split(",", -1)));
            }
        }

        ResolvedIndex toResolvedIndex() {
            return new ResolvedIndex(
                    index, unfiltered ? List.of() : List.copyOf(filters), unrouted ? Set.of() : Set.copyOf(routing));
        }
    }
}
