package io.diagon.coordinator.core.search.model;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.ProfiledPart;
import io.diagon.protocol.search.ShardFetchResponse;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * A {@link FetchedDocument} as the shard has sent it. It has a copy of its bytes, because the array of a large response
 * would waste memory while its documents are kept.
 *
 * @param bytes must not be changed
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record EncodedDocument(byte[] bytes) implements Supplier<FetchedDocument> {
    /** Reads a {@link ShardFetchResponse} up to the limit of the input, and adds its parts to the lists. */
    public static void readAll(CodedInputStream input, List<EncodedDocument> documents, List<ProfiledPart> profiles)
            throws IOException {
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case ShardFetchResponse.DOCUMENTS_FIELD_NUMBER ->
                    documents.add(new EncodedDocument(input.readByteArray()));
                case ShardFetchResponse.PROFILE_FIELD_NUMBER -> profiles.add(ProfiledPart.parseFrom(input.readBytes()));
                default -> input.skipField(tag);
            }
        }
    }

    /** Decodes the document on every call. */
    @Override
    public FetchedDocument get() {
        try {
            CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            input.enableAliasing(true);
            return FetchedDocument.parseFrom(input);
        } catch (IOException malformed) {
            throw new SearchException(ErrorCode.INTERNAL, "document of the shard is malformed", malformed);
        }
    }
}
