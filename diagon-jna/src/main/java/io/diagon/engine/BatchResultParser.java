package io.diagon.engine;

import com.google.protobuf.AbstractParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteResult;
import java.io.IOException;

/** Parses the result of a write. A small document can ask for a huge mapping, so such an update is left empty. */
final class BatchResultParser extends AbstractParser<WriteBatchResult> {
    private static final long MAX_UPDATE_BYTES = 8 << 20;

    @Override
    public WriteBatchResult parsePartialFrom(CodedInputStream input, ExtensionRegistryLite extensions)
            throws InvalidProtocolBufferException {
        WriteBatchResult.Builder result = WriteBatchResult.newBuilder();
        try {
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case WriteBatchResult.RESULTS_FIELD_NUMBER ->
                        result.addResults(input.readMessage(WriteResult.parser(), extensions));
                    case WriteBatchResult.MAPPING_UPDATE_FIELD_NUMBER -> result.setMappingUpdate(readUpdate(input));
                    default -> throw new IOException("unknown tag [" + tag + "]");
                }
            }
        } catch (IOException malformed) {
            throw new InvalidProtocolBufferException(malformed);
        }
        return result.build();
    }

    private static IndexMapping readUpdate(CodedInputStream input) throws IOException {
        int length = input.readRawVarint32();
        if (length > MAX_UPDATE_BYTES) {
            input.skipRawBytes(length);
            return IndexMapping.getDefaultInstance();
        }
        ByteString update = UnsafeByteOperations.unsafeWrap(input.readRawBytes(length));
        return MessageHeap.of(IndexMapping.getDescriptor(), update) > MAX_UPDATE_BYTES
                ? IndexMapping.getDefaultInstance()
                : IndexMapping.parseFrom(update);
    }
}
