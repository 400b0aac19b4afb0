package io.diagon.coordinator.search;

import io.diagon.coordinator.search.QueryPhase.ShardQueryResult;
import java.util.List;

/** What the pipeline of a search does between its phases. */
public interface SearchSteps {
    SearchSteps NONE = new SearchSteps() {};

    /** Changes the results of all shards before their hits are merged. Must not block. */
    default List<ShardQueryResult> afterQuery(List<ShardQueryResult> results) {
        return results;
    }

    /** Changes the hits of the response. May block. */
    default SearchResponse afterFetch(SearchResponse response) {
        return response;
    }
}
