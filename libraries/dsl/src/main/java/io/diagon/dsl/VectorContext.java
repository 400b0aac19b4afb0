package io.diagon.dsl;

import io.diagon.error.SearchException;

/** What the queries on vectors need besides their JSON. */
public interface VectorContext {
    /** For queries that are stored or only checked. */
    VectorContext NONE = (model, _) -> {
        throw SearchException.invalid("the query can not use a model here [" + model + "]");
    };

    /** Returns the embedding of a query text, which the caller must not change. May block. */
    float[] embed(String model, String text);

    /** The highest {@code index.knn.algo_param.ef_search} of the searched indices; 0: unknown. */
    default int efSearch() {
        return 0;
    }
}
