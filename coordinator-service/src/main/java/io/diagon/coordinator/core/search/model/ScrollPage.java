package io.diagon.coordinator.core.search.model;

/**
 * The first page of a scroll.
 *
 * @param scrollId returns the other pages
 */
public record ScrollPage(SearchResponse response, String scrollId) {}
