package io.diagon.sql.run;

import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.Json;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.aggregation.ShardTables;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SortKey;
import io.diagon.settings.Setting;
import io.diagon.sql.spill.SpillFile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as the user of one query sees it. Every call checks the rights of that user, and a search fails if one
 * shard does.
 */
public interface Cluster {
    /** @param score NaN: not computed */
    record Hit(
            String index,
            float score,
            FetchedDocument document,
            @Nullable SortKey sortKey) {}

    /**
     * Valid until the next search or page.
     *
     * @param scrollId empty: the search is no scroll
     * @param shards the result of a {@code TableAggregation}
     * @param memory is released with the page
     */
    record Page(List<Hit> hits, long total, List<ShardTables> shards, String scrollId, MemoryAccount memory) {
        /** The size of the largest shard's tables. They are missing if it exceeds the limit of the request. */
        public long maxBytes() {
            return shards.stream().mapToLong(ShardTables::getBytes).max().orElse(0);
        }
    }

    /** Has only the indices and fields that the user may search. */
    ClusterState state();

    /** The value of a cluster setting. It stays the same during the query. */
    <T> T setting(Setting<T> setting);

    /** @param indices an index expression */
    List<IndexMetadata> resolve(String indices);

    /** Whether the user may see hashes instead of some texts of these indices. No query finds such a hash. */
    boolean mayMaskTexts(String expression, List<IndexMetadata> indices);

    Query parseQuery(String indices, Json query);

    /** A scroll has a point in time of its own. */
    Page search(String indices, SearchBody body, boolean isScroll);

    Page nextPage(String scrollId);

    void closeScroll(String scrollId);

    /**
     * Lets all later searches of these indices read the same point in time. It costs two calls to each node, so a query
     * whose rows come from one search does not call it.
     */
    void pin(String indices);

    boolean isCancelled();

    /** Counts until the response is sent. */
    RequestMemory memory();

    /** It is closed when the response is sent. */
    SpillFile spillFile();
}
