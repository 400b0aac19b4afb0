package io.diagon.dsl;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.io.IOException;

/**
 * Decodes the responses of shards in part. A message for each hit or bucket would cost more than it costs the engine.
 */
public final class EncodedFields {
    private EncodedFields() {}

    /** Gets the fields that have a length, such as messages. */
    @FunctionalInterface
    public interface Receiver {
        /** Returns false if the field is to be decoded. The value shares the bytes of its message. */
        boolean take(int field, ByteString value) throws IOException;
    }

    /** Decodes the fields that the receiver does not take into {@code rest}. */
    public static void split(ByteString message, MessageLite.Builder rest, Receiver receiver) throws IOException {
        CodedInputStream input = open(message);
        int done = 0;
        while (!input.isAtEnd()) {
            int start = input.getTotalBytesRead();
            int tag = input.readTag();
            if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                input.skipField(tag);
            } else if (receiver.take(WireFormat.getTagFieldNumber(tag), input.readBytes())) {
                if (done < start) {
                    rest.mergeFrom(message.substring(done, start));
                }
                done = input.getTotalBytesRead();
            }
        }
        if (done < message.size()) {
            rest.mergeFrom(message.substring(done));
        }
    }

    /** The fields of bytes that it reads share those of the message. */
    public static CodedInputStream open(ByteString message) {
        CodedInputStream input = message.newCodedInput();
        input.enableAliasing(true);
        return input;
    }

    /** A copy does not keep the rest of its response in memory. */
    public static ByteString copy(ByteString field) {
        return UnsafeByteOperations.unsafeWrap(field.toByteArray());
    }

    /** The failure of a field that is decoded after its response was accepted. */
    public static SearchException malformed(IOException cause) {
        return new SearchException(ErrorCode.INTERNAL, "a result of the shard is malformed", cause);
    }
}
