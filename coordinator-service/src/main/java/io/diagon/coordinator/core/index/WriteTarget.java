package io.diagon.coordinator.core.index;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.List;
import java.util.Optional;

/**
 * The index that a write goes to, resolved from the name of an index or alias.
 *
 * @param routing the index routing of the alias; empty: none
 */
public record WriteTarget(IndexMetadata index, String routing) {
    /** Resolves the name. Returns empty if there is no such index or alias. */
    public static Optional<WriteTarget> find(ClusterState state, String name, boolean requireAlias) {
        IndexMetadata index = state.indices().get(name);
        if (index != null) {
            if (requireAlias) {
                throw requiresAlias(name);
            }
            return Optional.of(new WriteTarget(requireOpen(index), ""));
        }
        List<IndexMetadata> members = state.members(name);
        if (requireAlias && (members.isEmpty() || !members.getFirst().containsAliases(name))) {
            throw requiresAlias(name);
        }
        if (members.isEmpty()) {
            return Optional.empty();
        }
        IndexMetadata target = state.writeIndex(name)
                .orElseThrow(() -> invalid("no write index is defined for alias [" + name
                        + "]. The write index may be explicitly disabled using "
                        + "is_write_index=false or the alias points to multiple indices without one being "
                        + "designated as a "
                        + "write index"));
        return Optional.of(new WriteTarget(
                requireOpen(target),
                target.getAliasesOrDefault(name, AliasMetadata.getDefaultInstance())
                        .getIndexRouting()));
    }

    /** The only index of the name, for reads. Unlike writes, they do not prefer the write index of an alias. */
    public static WriteTarget ofSingleIndex(ClusterState state, String name) {
        List<IndexMetadata> members = state.members(name);
        if (!members.isEmpty() && !members.getFirst().containsAliases(name)) {
            throw SearchException.noSuchIndex(name); // ids are not unique in a data stream
        }
        if (members.size() > 1) {
            throw invalid("alias [" + name + "] has more than one index associated with it "
                    + members.stream().map(IndexMetadata::getName).toList()
                    + ", can't execute a single index op");
        }
        if (members.size() == 1) {
            IndexMetadata only = requireOpen(members.getFirst());
            return new WriteTarget(only, only.getAliasesOrThrow(name).getIndexRouting());
        }
        return get(state, name, false);
    }

    /** Like {@link #find}, but fails if there is no such index or alias. */
    public static WriteTarget get(ClusterState state, String name, boolean requireAlias) {
        return find(state, name, requireAlias).orElseThrow(() -> SearchException.noSuchIndex(name));
    }

    /**
     * The shard of a document.
     *
     * @param routing empty: the id is the routing
     */
    public int shard(String id, String routing) {
        if (routing.isEmpty() && index.getMapping().getRoutingRequired()) {
            throw new SearchException(
                    ErrorCode.ROUTING_MISSING, "routing is required for [" + index.getName() + "]/[" + id + "]");
        }
        return DocumentRouter.shard(id, routing, index);
    }

    /** Returns the index, or fails if it is closed. */
    public static IndexMetadata requireOpen(IndexMetadata index) {
        if (index.getState() == IndexMetadata.State.CLOSED) {
            throw SearchException.indexClosed(index.getName());
        }
        return index;
    }

    private static SearchException requiresAlias(String name) {
        return new SearchException(
                ErrorCode.INDEX_NOT_FOUND,
                "no such index [" + name + "] and [require_alias] request flag is [true] and [" + name
                        + "] is not an alias");
    }
}
