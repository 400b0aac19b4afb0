package io.diagon.coordinator.core.search.model;

import com.google.protobuf.ByteString;
import io.diagon.dsl.EncodedFields;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.ShardFetchResponse;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** A {@link FetchedDocument} as the shard has sent it. */
public record EncodedDocument(ByteString bytes) implements Supplier<FetchedDocument> {

    /**
     * Adds the documents of a {@link ShardFetchResponse} to the list, and returns the rest of it.
     *
     * @param copies whether each document gets its own bytes. The arrays of many responses would waste memory
     */
    public static ShardFetchResponse readAll(ByteString response, boolean copies, List<EncodedDocument> documents)
            throws IOException {
        ShardFetchResponse.Builder rest = ShardFetchResponse.newBuilder();
        EncodedFields.split(
                response,
                rest,
                (field, value) -> field == ShardFetchResponse.DOCUMENTS_FIELD_NUMBER
                        && documents.add(new EncodedDocument(copies ? EncodedFields.copy(value) : value)));
        return rest.build();
    }

    /** Decodes the document on every call. */
    @Override
    public FetchedDocument get() {
        RequestScope.current().spend(MessageHeap.objectsIfLarge(FetchedDocument.getDescriptor(), bytes));
        try {
            return FetchedDocument.parseFrom(EncodedFields.open(bytes));
        } catch (IOException failure) {
            throw EncodedFields.malformed(failure);
        }
    }
}
