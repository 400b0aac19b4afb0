package io.diagon.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/**
 * Parses a large gRPC message with one copy of its bytes, where gRPC makes three. Its fields of bytes point into that
 * copy, so whoever keeps one of them keeps the whole message.
 *
 * @param plain the marshaller of a protobuf message
 */
public record LargeMessages<T>(MethodDescriptor.Marshaller<T> plain) implements MethodDescriptor.Marshaller<T> {
    private static final int MIN_BYTES = 256 << 10;

    /** The same method, with this parser for its responses. */
    public static <Q, R> MethodDescriptor<Q, R> inResponsesOf(MethodDescriptor<Q, R> method) {
        return method.toBuilder(method.getRequestMarshaller(), new LargeMessages<>(method.getResponseMarshaller()))
                .build();
    }

    /** The bytes of the message; 0 if it is not large. */
    public static int size(InputStream message) {
        try {
            int size = message instanceof KnownLength ? message.available() : 0;
            return size < MIN_BYTES ? 0 : size;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    @Override
    public T parse(InputStream message) {
        int size = size(message);
        return size == 0 ? plain.parse(message) : parse(message, new byte[size], (_, _) -> {});
    }

    /**
     * Parses a large message.
     *
     * @param copy has the {@link #size} of the message
     * @param objects pays for the heap beyond twice that size
     */
    @SuppressWarnings("unchecked") // the prototype is a T
    public T parse(InputStream message, byte[] copy, MemoryAccount objects) {
        try {
            ByteString bytes = UnsafeByteOperations.unsafeWrap(copy, 0, message.readNBytes(copy, 0, copy.length));
            Message prototype = (Message)
                    Objects.requireNonNull(((MethodDescriptor.PrototypeMarshaller<T>) plain).getMessagePrototype());
            objects.add(
                    MessageHeap.of(prototype.getDescriptorForType(), bytes) - 2L * bytes.size(), "<transport_message>");
            CodedInputStream input = bytes.newCodedInput();
            input.enableAliasing(true);
            return (T) prototype.getParserForType().parseFrom(input);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private static RuntimeException unreadable(IOException cause) {
        return Status.INTERNAL
                .withDescription("message can not be parsed")
                .withCause(cause)
                .asRuntimeException();
    }

    @Override
    public InputStream stream(T message) {
        return plain.stream(message);
    }
}
