package io.diagon.coordinator.core.index;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Resolves an index expression: names and patterns of indices, aliases and data streams, separated by commas. After a
 * pattern, a part that begins with a minus is an exclusion.
 *
 * <p>Each index keeps the names that have selected it, and leaves with the last one. So an exclusion never adds a
 * document. OpenSearch resolves indices and filters apart, and searches an index without a filter if its only alias is
 * excluded.
 */
public final class IndexResolver {
    /** The heap of a selected name in its set. */
    private static final int NAME_BYTES = 64;

    /** The kinds of names that a request takes. */
    public enum Names {
        ALL(true, true),
        WITHOUT_ALIASES(false, true),
        WITHOUT_DATA_STREAMS(true, false),
        INDICES(false, false);

        private final boolean hasAliases;
        private final boolean hasDataStreams;

        Names(boolean hasAliases, boolean hasDataStreams) {
            this.hasAliases = hasAliases;
            this.hasDataStreams = hasDataStreams;
        }
    }

    private final ClusterState state;
    private final IndexOptions options;
    private final Names kinds;
    private final Map<String, ResolvedIndex> selected = new LinkedHashMap<>();

    private IndexResolver(ClusterState state, IndexOptions options, Names kinds) {
        this.state = state;
        this.options = options;
        this.kinds = kinds;
    }

    /**
     * @param expression empty: all indices
     * @throws SearchException INDEX_NOT_FOUND or INDEX_CLOSED, unless the options allow it
     */
    public static List<ResolvedIndex> resolve(ClusterState state, String expression, IndexOptions options) {
        return resolve(state, expression.isEmpty() ? "_all" : expression, options, Names.ALL);
    }

    /** @param expression empty: no index */
    public static List<ResolvedIndex> resolve(
            ClusterState state, String expression, IndexOptions options, Names kinds) {
        return new IndexResolver(state, options, kinds).select(expression);
    }

    /**
     * Rejects an invalid name also with {@code expand_wildcards=none}, where {@link #resolve} takes it for a missing
     * index. OpenSearch does so for searches, health and {@code _cat/indices}.
     *
     * @throws SearchException INVALID_INDEX_NAME
     */
    public static void requireValidNames(String expression, IndexOptions options) {
        List.of(parts(expression, options)).forEach(IndexResolver::requireValidName);
    }

    /**
     * The names that the parts select, without going from aliases and data streams to their indices. Some may not
     * exist.
     */
    public static Set<String> resolveNames(ClusterState state, List<String> parts, IndexOptions options) {
        IndexResolver resolver = new IndexResolver(state, options, Names.ALL);
        Set<String> found = new HashSet<>();
        boolean hasPattern = false;
        for (String part : parts.equals(List.of("_all")) ? List.of("*") : parts) {
            boolean excludes = hasPattern && part.startsWith("-");
            String name = excludes ? part.substring(1) : part;
            hasPattern |= Wildcards.isPattern(name);
            List<String> names =
                    Wildcards.isPattern(name) && options.expands() ? resolver.matching(name) : List.of(name);
            if (names.isEmpty() && !options.allowNoIndices()) {
                throw SearchException.noSuchIndex(name);
            }
            names.forEach(excludes ? found::remove : found::add);
        }
        return found;
    }

    private List<String> matching(String pattern) {
        return state.indices().values().stream()
                .flatMap(index -> names(index, true).stream()
                        .filter(name -> expandsTo(pattern, index, name)
                                && (hasExpandedState(index) || !name.equals(index.getName()))))
                .toList();
    }

    private boolean hasExpandedState(IndexMetadata index) {
        return index.getState() == IndexMetadata.State.OPEN ? options.expandOpen() : options.expandClosed();
    }

    private static String[] parts(String expression, IndexOptions options) {
        String[] parts = expression.split(",", -1);
        if (expression.equals("_all") || (options.lenient() && expression.startsWith("_all,-"))) {
            parts[0] = "*";
        }
        return parts;
    }

    private static void requireValidName(String part) {
        if (part.startsWith("_")) {
            throw new SearchException(
                    ErrorCode.INVALID_INDEX_NAME, "Invalid index name [" + part + "], must not start with '_'.");
        }
    }

    private List<ResolvedIndex> select(String expression) {
        String[] parts = parts(expression, options);
        // As in OpenSearch, allow_no_indices alone decides about a single part that is not expanded.
        boolean mayBeMissing = options.ignoreUnavailable() || (!options.expands() && parts.length == 1);
        boolean mayExclude = false;
        for (String part : parts) {
            if (options.expands()) {
                requireValidName(part);
            }
            if (part.startsWith("-") && mayExclude) {
                exclude(part.substring(1));
            } else if (Wildcards.isPattern(part) && options.expands()) {
                addMatching(part);
            } else if (!part.isEmpty()) {
                named(part, mayBeMissing).forEach(index -> add(index, part));
            }
            mayExclude |= Wildcards.isPattern(part) || options.lenient();
        }
        selected.values().removeIf(each -> isSkipped(each.index()));
        if (selected.isEmpty() && !options.allowNoIndices()) {
            throw SearchException.noSuchIndex(expression);
        }
        return List.copyOf(selected.values());
    }

    private void add(IndexMetadata index, String name) {
        RequestScope.current().spend(NAME_BYTES);
        selected.computeIfAbsent(index.getName(), _ -> new ResolvedIndex(index, new LinkedHashSet<>()))
                .names()
                .add(name);
    }

    private List<IndexMetadata> named(String name, boolean mayBeMissing) {
        IndexMetadata index = state.indices().get(name);
        if (index != null) {
            return List.of(index);
        }
        List<IndexMetadata> members = state.members(name);
        boolean isAlias = !members.isEmpty() && members.getFirst().containsAliases(name);
        if (!members.isEmpty() && (isAlias ? kinds.hasAliases : kinds.hasDataStreams)) {
            return members;
        }
        if (mayBeMissing) {
            return List.of();
        }
        throw isAlias
                ? SearchException.invalid("The provided expression [" + name
                        + "] matches an alias, specify the corresponding concrete indices instead.")
                : SearchException.noSuchIndex(name);
    }

    /** A star alone means every index, not every name: a visible alias does not reveal a hidden index */
    private void addMatching(String pattern) {
        requireMatch(pattern);
        for (IndexMetadata index : state.indices().values()) {
            if (hasExpandedState(index)) {
                for (String name : names(index, !pattern.equals("*"))) {
                    if (expandsTo(pattern, index, name)) {
                        add(index, name);
                    }
                }
            }
        }
    }

    /** The name of an alias takes back only that alias. As in OpenSearch, a pattern for it excludes its indices. */
    private void exclude(String part) {
        boolean isPattern = Wildcards.isPattern(part);
        if (isPattern) {
            requireMatch(part);
        } else if (!options.lenient() || !state.members(part).isEmpty()) {
            var _ = named(part, options.ignoreUnavailable()); // a misspelled exclusion would protect nothing
        }
        selected.values().removeIf(each -> {
            IndexMetadata index = each.index();
            each.names().removeIf(name -> Wildcards.matches(part, name));
            // It also protects by hidden names, and by the kinds of names that the request does not take.
            return each.names().isEmpty()
                    || Wildcards.matches(part, index.getName())
                    || (index.hasBacking()
                            && Wildcards.matches(part, index.getBacking().getDataStream()))
                    || ((isPattern || !kinds.hasAliases)
                            && index.getAliasesMap().keySet().stream()
                                    .anyMatch(alias -> Wildcards.matches(part, alias)));
        });
    }

    private void requireMatch(String pattern) {
        if (!options.allowNoIndices()
                && state.indices().values().stream()
                        .flatMap(index -> names(index, true).stream())
                        .noneMatch(name -> Wildcards.matches(pattern, name))) {
            throw SearchException.noSuchIndex(pattern);
        }
    }

    private List<String> names(IndexMetadata index, boolean withAliases) {
        List<String> names = new ArrayList<>();
        names.add(index.getName());
        if (kinds.hasDataStreams && index.hasBacking()) {
            names.add(index.getBacking().getDataStream());
        }
        if (kinds.hasAliases && withAliases) {
            names.addAll(index.getAliasesMap().keySet());
        }
        return names;
    }

    /** A pattern that begins with a dot also matches hidden names. No other one deletes a backing index. */
    private boolean expandsTo(String pattern, IndexMetadata index, String name) {
        if (!Wildcards.matches(pattern, name)) {
            return false;
        }
        boolean isHidden = name.equals(index.getName())
                ? IndexSettings.HIDDEN.in(index.getSettingsMap())
                : index.containsAliases(name) && index.getAliasesOrThrow(name).getIsHidden();
        return pattern.startsWith(".")
                || ((!isHidden || options.expandHidden()) && !(kinds == Names.INDICES && index.hasBacking()));
    }

    private boolean isSkipped(IndexMetadata index) {
        boolean isUnavailable = index.getState() == IndexMetadata.State.CLOSED && !options.allowClosed();
        if (isUnavailable && !options.ignoreUnavailable()) {
            throw SearchException.indexClosed(index.getName());
        }
        return isUnavailable;
    }
}
