package io.diagon.coordinator.core.search.model;

import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.remote.RemoteRequest;

/** A search with the parameters of its URL. Each cluster parses it with its own mappings. */
public interface ClientSearch extends SearchSource {
    /** Reads a search that travels between clusters. */
    @FunctionalInterface
    interface Reader {
        ClientSearch read(RemoteRequest request, MemoryAccount memory);
    }

    SearchOptions options();

    /** Keeps only the members that need no mapping, such as {@code size}. */
    SearchSource withScalarsOnly();

    /** Fails if the parsed body contradicts a parameter. */
    void check(SearchRequest search);
}
