package io.diagon.memory;

import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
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
import java.util.function.UnaryOperator;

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
        return changed(service, method -> charged(method, breaker));
    }

    /** The same for one method of the service. */
    public static BindableService charged(
            BindableService service, MethodDescriptor<?, ?> only, RequestBreaker breaker) {
        return changed(
                service, method -> method.getMethodDescriptor().equals(only) ? charged(method, breaker) : method);
    }

    /** For the requests of primaries. They wait for room, because a refusal would fail the copy. */
    public static BindableService waiting(BindableService service) {
        return changed(service, LargeRequests::waiting);
    }

    private static BindableService changed(
            BindableService service, UnaryOperator<ServerMethodDefinition<?, ?>> change) {
        ServerServiceDefinition plain = service.bindService();
        ServerServiceDefinition.Builder changed =
                ServerServiceDefinition.builder(plain.getServiceDescriptor().getName());
        plain.getMethods().forEach(method -> changed.addMethod(change.apply(method)));
        return changed::build;
    }

    private static <Q, R> ServerMethodDefinition<Q, R> waiting(ServerMethodDefinition<Q, R> method) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        LargeMessages<Q> messages = new LargeMessages<>(descriptor.getRequestMarshaller());
        Parser<Q> parser = stream -> {
            int size = LargeMessages.size(stream);
            return size == 0
                    ? messages.parse(stream)
                    : messages.parse(stream, HeapGuard.newArray(size), (bytes, _) -> HeapGuard.awaitRoom(bytes));
        };
        return ServerMethodDefinition.create(
                descriptor.toBuilder(parser, descriptor.getResponseMarshaller()).build(),
                method.getServerCallHandler());
    }

    private interface Parser<T> extends MethodDescriptor.Marshaller<T> {
        /** Only a gRPC client serializes requests, so the server never calls this. */
        @Override
        default InputStream stream(T request) {
            throw new UnsupportedOperationException("a server sends no requests");
        }
    }

    private static <Q, R> ServerMethodDefinition<Object, R> charged(
            ServerMethodDefinition<Q, R> method, RequestBreaker breaker) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        @SuppressWarnings("unchecked") // the listener passes on only what the method's own parser has returned
        ServerCallHandler<Object, R> handler = (ServerCallHandler<Object, R>) method.getServerCallHandler();
        return ServerMethodDefinition.create(
                descriptor.toBuilder(
                                new ChargingParser(new LargeMessages<>(descriptor.getRequestMarshaller()), breaker),
                                descriptor.getResponseMarshaller())
                        .build(),
                (call, headers) -> new Listener(call, handler.startCall(call, headers)));
    }

    /**
     * Returns the request or the {@link SearchException} that refuses it. If it threw, gRPC would hide the reason from
     * the caller.
     */
    private record ChargingParser(LargeMessages<?> messages, RequestBreaker breaker) implements Parser<Object> {
        @Override
        public Object parse(InputStream stream) {
            int size = LargeMessages.size(stream);
            if (size == 0) {
                return messages.parse(stream);
            }
            try (RequestMemory memory = breaker.open()) {
                memory.add(2L * size, "<transport_request>"); // the bytes, and the texts that are decoded from them
                return messages.parse(stream, new byte[size], memory);
            } catch (SearchException refused) {
                return refused;
            }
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
