package io.diagon.dsl;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the documents of indices that queries name. */
@FunctionalInterface
public interface IndexedDocuments {
    /** For a query that is only checked. */
    IndexedDocuments NONE = new IndexedDocuments() {
        @Override
        public @Nullable ByteString read(Reference document) {
            return null;
        }

        @Override
        public List<ByteString> search(String indices, Json query) {
            return List.of();
        }
    };

    /** For a query that runs for other users than its author. Their permissions must not serve the author. */
    IndexedDocuments FORBIDDEN = document -> {
        throw SearchException.invalid(
                "with security, a stored query can not look up documents [" + document.index() + "]");
    };

    /**
     * A document to read.
     *
     * @param routing empty: the id is the routing
     * @param preference empty: none
     * @param version the version that the document must have; null: any
     */
    record Reference(
            String index,
            String id,
            String routing,
            String preference,
            @Nullable Long version) {}

    /**
     * Returns the {@code _source} of the document, which is empty if it is not stored; null if there is no such
     * document. Blocks.
     */
    @Nullable
    ByteString read(Reference document);

    /**
     * @param storedFields JSON with the fields that have {@code store} or {@code term_vector}; empty if the source has
     *     them all
     */
    record Stored(ByteString source, ByteString storedFields) {
        /** The one of both that has the fields with {@code store}. */
        public ByteString withStoredFields() {
            return storedFields.isEmpty() ? source : storedFields;
        }
    }

    /** Like {@link #read}, but with the fields outside of the source. Both are empty if there is no such document. */
    default Stored readStored(Reference document) {
        return new Stored(Objects.requireNonNullElse(read(document), ByteString.EMPTY), ByteString.EMPTY);
    }

    /** JSON with the fields that have {@code store}; empty if there is no such document. */
    default ByteString readStoredFields(Reference document) {
        return readStored(document).withStoredFields();
    }

    /** Returns the {@code _source} of all documents that match. Fails if they are too many. Blocks. */
    default List<ByteString> search(String indices, Json query) {
        throw SearchException.invalid("the query can not search for documents here [" + indices + "]");
    }

    /**
     * The names of the indices that the request searches, in which documents are that a query names without an index.
     */
    default List<String> searchedIndices() {
        return List.of();
    }
}
