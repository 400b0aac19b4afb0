package io.diagon.datanode.base.admission;

import io.diagon.engine.AnswerMemory;
import io.diagon.engine.Cancellation;
import io.diagon.error.GrpcFailures;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.common.Failure;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Counts the heap that one response takes until it is sent. Documents are sent in portions; the coordinator requests
 * the rest.
 */
public final class ResponseMemory implements AutoCloseable {
    /** Larger portions save few round trips, and fewer of them fit into memory at the same time. */
    private static final long PORTION_BYTES = 4 << 20;

    private final RequestMemory memory;
    private final AtomicLong documents = new AtomicLong();
    private final Cancellation cancellation = new Cancellation();

    public ResponseMemory(RequestMemory memory) {
        this.memory = memory;
    }

    /** Is set when the sender stops waiting for the response. */
    public Cancellation cancellation() {
        return cancellation;
    }

    /** Fails with CIRCUIT_BREAKING if all responses together take too much memory. */
    public void add(long bytes, String label) {
        memory.add(bytes, label);
    }

    /** Converts the failure of a shard, and pays for it. */
    public Failure failure(Throwable cause) {
        return memory.paid(GrpcFailures.toFailure(cause));
    }

    /** Memory for work that ends before the response is sent. */
    public RequestMemory part() {
        return memory.part();
    }

    /** Reads documents from an engine. They also count towards the portion. */
    public <T> T readDocuments(ToLongFunction<T> size, Supplier<T> call) {
        T answer = read("<documents>", size, call);
        documents.addAndGet(size.applyAsLong(answer));
        return answer;
    }

    /** Makes one call of an engine, and pays for its answer. The call stops when the sender goes. */
    public <T> T read(String label, ToLongFunction<T> size, Supplier<T> call) {
        return AnswerMemory.charge(bytes -> memory.add(bytes, label), size, () -> cancellation.within(call));
    }

    /** The heap that is charged to this response so far. */
    public long bytes() {
        return memory.bytes();
    }

    /**
     * Whether the portion is full, so that the coordinator has to request the other documents. An abandoned response
     * takes no more documents either.
     */
    public boolean portionIsFull() {
        return documents.get() >= PORTION_BYTES || cancellation.cancelled();
    }

    @Override
    public void close() {
        memory.close();
    }
}
