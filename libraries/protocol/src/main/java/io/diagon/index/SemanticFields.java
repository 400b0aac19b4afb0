package io.diagon.index;

/** The names of the fields that have the embeddings of a {@code semantic} field, as in OpenSearch. */
public final class SemanticFields {
    /** The model that the embeddings module contains. */
    public static final String BUILT_IN_MODEL = "all-minilm-l6-v2";

    public static final int BUILT_IN_DIMENSION = 384;

    /** Follows the name of the semantic field in that of the object beside it. The engine's FieldRules know it too. */
    public static final String SUFFIX = "_semantic_info";
    /** In that object, or in each of its chunks. */
    public static final String EMBEDDING = "embedding";
    /** Nested objects with a {@link #TEXT} and an {@link #EMBEDDING}. */
    public static final String CHUNKS = "chunks";

    public static final String TEXT = "text";
    /** An object that is not indexed. It tells which model has embedded which text. */
    public static final String MODEL = "model";

    private SemanticFields() {}
}
