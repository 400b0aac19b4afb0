package io.diagon.coordinator.core.search.model;

/** What the pipeline of a search does with its response. */
@FunctionalInterface
public interface SearchSteps {
    SearchSteps NONE = response -> response;

    /** Changes the hits of the response. May block. */
    SearchResponse afterFetch(SearchResponse response);
}
