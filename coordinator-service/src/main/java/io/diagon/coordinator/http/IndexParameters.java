package io.diagon.coordinator.http;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.IndexResolver.Names;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.List;

/** The URL parameters that control how index expressions are resolved. */
public final class IndexParameters {
    public static final Parameter<Boolean> IGNORE_UNAVAILABLE = Parameter.flag("ignore_unavailable");
    public static final Parameter<Boolean> ALLOW_NO_INDICES = Parameter.flag("allow_no_indices");
    private static final Parameter<List<String>> EXPAND_WILDCARDS = Parameter.list("expand_wildcards");

    /** For {@link #read} and {@link #resolve}. */
    public static final ParameterSet OPTIONS = ParameterSet.of(
            IGNORE_UNAVAILABLE,
            ALLOW_NO_INDICES,
            EXPAND_WILDCARDS,
            Parameter.withoutEffect("ignore_throttled", "No index is throttled."));

    /** Patterns match open indices. A pattern may match none. */
    public static final IndexOptions OPEN = new IndexOptions(false, true, true, false, false);

    /** Like {@link #OPEN}, and the request may name closed indices. */
    public static final IndexOptions OPEN_OR_NAMED = OPEN.allowingClosed(true);

    /** Like {@link #OPEN}, and patterns match closed indices. */
    public static final IndexOptions OPEN_AND_CLOSED = new IndexOptions(false, true, true, true, false);

    /** Like {@link #OPEN_AND_CLOSED}, and patterns match hidden indices. */
    public static final IndexOptions ALL = new IndexOptions(false, true, true, true, true);

    /** Like {@link #OPEN_AND_CLOSED}, but each pattern must match. */
    public static final IndexOptions EXISTING = new IndexOptions(false, false, true, true, false);

    /** Like {@link #OPEN_OR_NAMED}, but missing indices are skipped. */
    public static final IndexOptions AVAILABLE = new IndexOptions(true, true, true, false, false).allowingClosed(true);

    private IndexParameters() {}

    /** Resolves the index expression in the path of the request; all indices if it has none. */
    public static List<IndexMetadata> resolve(ClusterState state, RestRequest request, IndexOptions defaults) {
        return resolve(state, request, defaults, Names.ALL);
    }

    /** Resolves the path variable {@code index}, or {@code _all} without it, with the options of the URL. */
    public static List<IndexMetadata> resolve(
            ClusterState state, RestRequest request, IndexOptions defaults, Names kinds) {
        return IndexResolver.resolve(state, request.variable("index", "_all"), read(request, defaults), kinds).stream()
                .map(ResolvedIndex::index)
                .toList();
    }

    /** See {@link IndexResolver#requireValidNames}. */
    public static void requireValidNames(RestRequest request) {
        IndexResolver.requireValidNames(request.variable("index", "_all"), read(request, OPEN));
    }

    /** The first open index of the expression. Fails if it has none. */
    public static IndexMetadata first(ClusterState state, String expression) {
        return IndexResolver.resolve(state, expression, OPEN).stream()
                .findFirst()
                .orElseThrow(() -> SearchException.noSuchIndex(expression))
                .index();
    }

    /** URL parameters override {@code otherwise}. The options are lenient for a user with restricted access. */
    public static IndexOptions read(RestRequest request, IndexOptions otherwise) {
        return read(request.parameters(), otherwise).lenientIf(!request.access().isUnrestricted());
    }

    /** Takes each option from its URL parameter, or from {@code otherwise} if the parameter is absent. */
    public static IndexOptions read(ParameterValues values, IndexOptions otherwise) {
        IndexOptions options = new IndexOptions(
                values.get(IGNORE_UNAVAILABLE, otherwise.ignoreUnavailable()),
                values.get(ALLOW_NO_INDICES, otherwise.allowNoIndices()),
                otherwise.expandOpen(),
                otherwise.expandClosed(),
                otherwise.expandHidden(),
                otherwise.allowClosed(),
                otherwise.lenient());
        return values.has(EXPAND_WILDCARDS) ? options.expanding(values.list(EXPAND_WILDCARDS)) : options;
    }
}
