package io.diagon.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.MasterServiceGrpc;
import io.diagon.protocol.cluster.MasterServiceGrpc.MasterServiceBlockingStub;
import io.diagon.protocol.cluster.StateChange;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.cluster.WatchStateResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;

/**
 * Parses the answer of a master one definition at a time, and shares those that the node has already. A plain parser
 * would hold a second copy of the whole state, for which a node has no room.
 */
public record StateUpdateParser(ClusterState known) implements MethodDescriptor.Marshaller<WatchStateResponse> {
    private static final MethodDescriptor<WatchStateRequest, WatchStateResponse> WATCH =
            MasterServiceGrpc.getWatchStateMethod();
    private static final ExtensionRegistryLite NO_EXTENSIONS = ExtensionRegistryLite.getEmptyRegistry();

    /** Like {@link MasterServiceBlockingStub#watchState}. */
    public WatchStateResponse watch(MasterServiceBlockingStub master, WatchStateRequest request) {
        return ClientCalls.blockingUnaryCall(
                master.getChannel(),
                WATCH.toBuilder(WATCH.getRequestMarshaller(), this).build(),
                master.getCallOptions(),
                request);
    }

    @Override
    public InputStream stream(WatchStateResponse update) {
        return WATCH.streamResponse(update);
    }

    @Override
    public WatchStateResponse parse(InputStream message) {
        CodedInputStream input = CodedInputStream.newInstance(message);
        WatchStateResponse.Builder update = WatchStateResponse.newBuilder();
        try {
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case WatchStateResponse.STATE_FIELD_NUMBER -> update.setState(readState(input));
                    case WatchStateResponse.CHANGES_FIELD_NUMBER ->
                        update.addChanges(input.readMessage(StateChange.parser(), NO_EXTENSIONS));
                    default -> update.mergeFrom(readField(tag, input));
                }
            }
            return update.build();
        } catch (IOException malformed) {
            throw Status.INTERNAL
                    .withDescription("cluster state can not be parsed")
                    .withCause(malformed)
                    .asRuntimeException();
        }
    }

    private ClusterStateMessage readState(CodedInputStream input) throws IOException {
        int outerLimit = input.pushLimit(input.readRawVarint32());
        ClusterStateMessage.Builder state = ClusterStateMessage.newBuilder();
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == ClusterStateMessage.INDICES_FIELD_NUMBER) {
                IndexMetadata index = input.readMessage(IndexMetadata.parser(), NO_EXTENSIONS);
                state.addIndices(((IndexTable) known.table()).sharing(index));
            } else {
                ClusterStateMessage part = ClusterStateMessage.parseFrom(readField(tag, input));
                StoredObject.allOf(part)
                        .findFirst()
                        .ifPresentOrElse(
                                object -> known.objects().sharing(object).addTo(state), () -> state.mergeFrom(part));
            }
        }
        if (input.getBytesUntilLimit() > 0) {
            throw new IOException("state is truncated");
        }
        input.popLimit(outerLimit);
        return state.build();
    }

    /** A message with only the next field. */
    private static ByteString readField(int tag, CodedInputStream input) throws IOException {
        UnknownFieldSet.Builder field = UnknownFieldSet.newBuilder();
        field.mergeFieldFrom(tag, input);
        return field.build().toByteString();
    }
}
