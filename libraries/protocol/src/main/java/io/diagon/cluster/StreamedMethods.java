package io.diagon.cluster;

import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.grpc.MethodDescriptor;
import java.util.Set;

/**
 * The most frequent methods of data nodes also exist as streams, such as {@code QueryStream}. A stream carries one call
 * after the other, which saves the headers, the trailers and the setup of each.
 *
 * <p>The client sends a request only after the response to the last one. A failure or a cancellation ends the stream as
 * it would end a unary call. The status OK means that the node has not begun a request that it has not answered. A node
 * of version 1.0 ends the stream with UNIMPLEMENTED.
 */
public final class StreamedMethods {
    private static final Set<String> NAMES = Set.of(
            ShardSearchServiceGrpc.getQueryMethod().getFullMethodName(),
            ShardSearchServiceGrpc.getFetchMethod().getFullMethodName(),
            ShardSearchServiceGrpc.getScrollPositionMethod().getFullMethodName(),
            ShardWriteServiceGrpc.getGetMethod().getFullMethodName(),
            ShardWriteServiceGrpc.getBulkMethod().getFullMethodName());

    private static final String SUFFIX = "Stream";

    private StreamedMethods() {}

    /** Whether the unary method also exists as a stream. */
    public static boolean hasStream(MethodDescriptor<?, ?> unary) {
        return NAMES.contains(unary.getFullMethodName());
    }

    /** Whether the method is one of these streams. */
    public static boolean isStream(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        return name.endsWith(SUFFIX) && NAMES.contains(name.substring(0, name.length() - SUFFIX.length()));
    }

    /** The stream of a unary method, with the same messages. */
    public static <Q, R> MethodDescriptor<Q, R> streamOf(MethodDescriptor<Q, R> unary) {
        return unary.toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(unary.getFullMethodName() + SUFFIX)
                .build();
    }
}
