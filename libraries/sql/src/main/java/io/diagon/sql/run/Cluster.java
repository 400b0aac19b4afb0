package io.diagon.sql.run;

import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.Json;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.SearchBody;
import java.util.List;

/** The cluster as the user of one query sees it. Every call checks the rights of that user, and a search fails if one shard does. */
public interface Cluster {
    /** @param score NaN: not computed */
    record Hit(String index, float score, FetchedDocument document) {}

    /**
     * Valid until the next search or page.
     *
     * @param scrollId empty: the search is no scroll
     */
    record Page(List<Hit> hits, long total, List<PartialAggregation> aggregations, String scrollId) {}

    /** Has only the indices and fields that the user may search. */
    ClusterState state();

    /** @param indices an index expression */
    List<IndexMetadata> resolve(String indices);

    Query parseQuery(String indices, Json query);

    Page search(String indices, SearchBody body, boolean isScroll);

    Page nextPage(String scrollId);

    void closeScroll(String scrollId);

    boolean isCancelled();

    /** Counts until the response is sent. */
    MemoryAccount memory();
}
