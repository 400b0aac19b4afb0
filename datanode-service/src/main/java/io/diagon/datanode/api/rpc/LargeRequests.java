package io.diagon.datanode.api.rpc;

import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.memory.LargeMessages;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.util.Objects;

/**
 * Charges the breaker for a large request before gRPC parses it. The charge ends with the parsing, because only the
 * parsed request names its user. The handler then charges that user.
 */
public final class LargeRequests {
    private LargeRequests() {}

    /**
     * @param service has only unary methods. A refused call fails with CIRCUIT_BREAKING, and does not reach the service
     */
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
                                new Parser(new LargeMessages<>(descriptor.getRequestMarshaller()), breaker),
                                descriptor.getResponseMarshaller())
                        .build(),
                (call, headers) -> new Listener(call, handler.startCall(call, headers)));
    }

    /**
     * Returns the request or the {@link SearchException} that refuses it. If it threw, gRPC would hide the reason from
     * the caller.
     */
    private record Parser(LargeMessages<?> messages, RequestBreaker breaker)
            implements MethodDescriptor.Marshaller<Object> {
        @Override
        public Object parse(InputStream stream) {
            int size = LargeMessages.size(stream);
            if (size == 0) {
                return messages.parse(stream);
            }
            try (RequestMemory memory = breaker.open()) {
                memory.add(2L * size, "<transport_request>"); // the bytes, and the texts that are decoded from them
                return messages.parse(stream);
            } catch (SearchException refused) {
                return refused;
            }
        }

        /** Only a gRPC client serializes requests, so the server never calls this. */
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
