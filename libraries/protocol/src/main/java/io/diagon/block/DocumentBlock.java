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

    /** Empty if it is not stored. */
    ByteString source(int document);
}
