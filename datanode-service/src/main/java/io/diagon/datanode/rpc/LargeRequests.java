package io.diagon.datanode.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/**
 * Charges the breaker for a large request before gRPC parses it. The charge ends with the parsing, because only the parsed request names its user.
 * The handler then charges that user.
 */
public final class LargeRequests {
    /** Smaller requests are parsed without a charge: few threads parse at a time, and the breaker has a lock. */
    private static final int MIN_BYTES = 256 << 10;

    private LargeRequests() {}

    /** @param service has only unary methods. A refused call fails with CIRCUIT_BREAKING, and does not reach the service */
    public static BindableService charged(BindableService service, RequestBreaker breaker) {
        ServerServiceDefinition plain = service.bindService();
        ServerServiceDefinition.Builder charged =
                ServerServiceDefinition.builder(plain.getServiceDescriptor().getName());
        plain.getMethods().forEach(method -> charged.addMethod(charged(method, breaker)));
        return charged::build;
    }

    private static <Q, R> ServerMethodDefinition<Object, R> charged(
            ServerMethodDefinition<Q, R> method, RequestBreaker breaker) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        @SuppressWarnings("unchecked") // the listener passes on only what the method's own parser has returned
        ServerCallHandler<Object, R> handler = (ServerCallHandler<Object, R>) method.getServerCallHandler();
        return ServerMethodDefinition.create(
                descriptor.toBuilder(
                                new Parser(descriptor.getRequestMarshaller(), breaker),
                                descriptor.getResponseMarshaller())
                        .build(),
                (call, headers) -> new Listener(call, handler.startCall(call, headers)));
    }

    /** Returns the request or the {@link SearchException} that refuses it. If it threw, gRPC would hide the reason from the caller. */
    private record Parser(MethodDescriptor.Marshaller<?> plain, RequestBreaker breaker)
            implements MethodDescriptor.Marshaller<Object> {
        @Override
        public Object parse(InputStream stream) {
            try {
                int size = stream instanceof KnownLength ? stream.available() : 0;
                return size < MIN_BYTES ? plain.parse(stream) : parseLarge(stream, size);
            } catch (SearchException refused) {
                return refused;
            } catch (IOException e) {
                return new SearchException(ErrorCode.INTERNAL, "request can not be parsed", e);
            }
        }

        /** Fields of bytes point into one array, where gRPC would make three copies. So whoever keeps such a field keeps the whole request. */
        private Object parseLarge(InputStream stream, int size) throws IOException {
            try (RequestMemory memory = breaker.open()) {
                memory.add(2L * size, "<transport_request>"); // the array, and the texts that are decoded from it
                byte[] bytes = new byte[size];
                int length = stream.readNBytes(bytes, 0, size);
                CodedInputStream input =
                        UnsafeByteOperations.unsafeWrap(bytes, 0, length).newCodedInput();
                input.enableAliasing(true);
                Object prototype = ((MethodDescriptor.PrototypeMarshaller<?>) plain).getMessagePrototype();
                return ((MessageLite) Objects.requireNonNull(prototype))
                        .getParserForType()
                        .parseFrom(input);
            }
        }

        @Override
        public InputStream stream(Object request) {
            throw new UnsupportedOperationException("a server sends no requests");
        }
    }

    private static final class Listener extends SimpleForwardingServerCallListener<Object> {
        private final ServerCall<Object, ?> call;
        private boolean isRefused;

        Listener(ServerCall<Object, ?> call, ServerCall.Listener<Object> handler) {
            super(handler);
            this.call = call;
        }

        @Override
        public void onMessage(Object request) {
            if (request instanceof SearchException refusal) {
                isRefused = true;
                StatusRuntimeException status = GrpcFailures.toStatus(refusal);
                call.close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
            } else {
                super.onMessage(request);
            }
        }

        @Override
        public void onHalfClose() {
            if (!isRefused) {
                super.onHalfClose();
            }
        }
    }
}
