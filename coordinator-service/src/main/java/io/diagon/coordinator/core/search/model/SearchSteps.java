package io.diagon.coordinator.core.search.model;

/** What the pipeline of a search does with its response. */
public interface SearchSteps {
    SearchSteps NONE = new SearchSteps() {};

    /** Changes the hits of the response. May block. */
    default SearchResponse afterFetch(SearchResponse response) {
        return response;
    }
}
