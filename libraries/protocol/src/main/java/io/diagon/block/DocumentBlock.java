package io.diagon.block;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Documents that the engine passes to a script. The block and its columns are valid until the script returns. */
public interface DocumentBlock {
    int size();

    double score(int document);

    /** The bucket of the parent aggregation. */
    int bucket(int document);

    /**
     * The doc values of a field, or of {@code _id}, {@code _index}, {@code _seq_no} or {@code _doc}; null if it is not
     * mapped.
     */
    @Nullable
    BlockColumn column(String field);

    /** The name of a field's type; {@code float[]} or {@code byte[]} for vectors. Empty if it is not mapped. */
    String type(String field);

    /** An encoded {@code FetchedDocument} with only this stored field; null if the field is not mapped. */
    byte @Nullable [] stored(String field, int document);

    /** Empty if it is not stored. */
    ByteString source(int document);
}
