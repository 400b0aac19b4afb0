package io.diagon.engine;

import com.google.protobuf.AbstractParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.diagon.error.GrpcFailures;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteResult;
import java.io.IOException;

/**
 * Parses the result of a write. A small document can ask for a huge mapping, so such an update is left empty. It can
 * also have a long error, so the later errors of a huge result are cut.
 */
final class BatchResultParser extends AbstractParser<WriteBatchResult> {
    private static final long MAX_UPDATE_BYTES = 8 << 20;
    private static final int SHORT_REASON_LENGTH = 200;

    @Override
    public WriteBatchResult parsePartialFrom(CodedInputStream input, ExtensionRegistryLite extensions)
            throws InvalidProtocolBufferException {
        WriteBatchResult.Builder result = WriteBatchResult.newBuilder();
        try {
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case WriteBatchResult.RESULTS_FIELD_NUMBER -> result.addResults(readResult(input, extensions));
                    case WriteBatchResult.MAPPING_UPDATE_FIELD_NUMBER -> result.setMappingUpdate(readUpdate(input));
                    default -> throw new IOException("unknown tag [" + tag + "]");
                }
            }
        } catch (IOException malformed) {
            throw new InvalidProtocolBufferException(malformed);
        }
        return result.build();
    }

    private static WriteResult readResult(CodedInputStream input, ExtensionRegistryLite extensions) throws IOException {
        WriteResult result = input.readMessage(WriteResult.parser(), extensions);
        return result.hasFailure() && input.getTotalBytesRead() > MAX_UPDATE_BYTES
                ? result.toBuilder()
                        .setFailure(GrpcFailures.shortened(result.getFailure(), SHORT_REASON_LENGTH))
                        .build()
                : result;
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
