package io.diagon.coordinator.http;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.List;

/** The URL parameters that control how index expressions are resolved. */
public final class IndexParameters {
    /** Their names, for registering routes. */
    public static final String NAMES = "ignore_unavailable,allow_no_indices,expand_wildcards,ignore_throttled";

    /** Patterns match open indices. A pattern may match none. */
    public static final IndexOptions OPEN = new IndexOptions(false, true, true, false, false);

    /** Like {@link #OPEN}, and patterns match closed indices. */
    public static final IndexOptions OPEN_AND_CLOSED = new IndexOptions(false, true, true, true, false);

    /** Like {@link #OPEN_AND_CLOSED}, and patterns match hidden indices. */
    public static final IndexOptions ALL = new IndexOptions(false, true, true, true, true);

    private IndexParameters() {}

    /** Resolves the index expression in the path of the request; all indices if it has none. */
    public static List<IndexMetadata> resolve(ClusterState state, RestRequest request, IndexOptions defaults) {
        return IndexResolver.resolve(state, request.parameter("index", "_all"), read(request, defaults)).stream()
                .map(ResolvedIndex::index)
                .toList();
    }

    public static IndexOptions read(RestRequest request, IndexOptions otherwise) {
        IndexOptions options = new IndexOptions(
                request.flag("ignore_unavailable", otherwise.ignoreUnavailable()),
                request.flag("allow_no_indices", otherwise.allowNoIndices()),
                otherwise.expandOpen(),
                otherwise.expandClosed(),
                otherwise.expandHidden());
        return request.has("expand_wildcards") ? options.expanding(request.list("expand_wildcards")) : options;
    }
}
