package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.worker.CancelReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/**
 * The rest of a large body on its way from the connection to a worker. The connection pauses while the worker is
 * behind. One event loop adds parts, and one other thread takes them.
 */
final class BodyStream {
    static final int MAX_QUEUED_BYTES = 256 << 10;

    private final Runnable resume;
    private ByteString queued = ByteString.EMPTY;
    private long totalBytes;
    private boolean hasEnded;
    private @Nullable RuntimeException failure;

    /** @param resume lets the connection read again */
    BodyStream(Runnable resume) {
        this.resume = resume;
    }

    synchronized void add(ByteBuf part) {
        totalBytes += part.readableBytes();
        if (failure == null) {
            queued = queued.concat(UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(part)));
            if (isFull()) {
                notifyAll();
            }
        }
    }

    synchronized boolean isFull() {
        return queued.size() >= MAX_QUEUED_BYTES;
    }

    synchronized long totalBytes() {
        return totalBytes;
    }

    synchronized void end() {
        hasEnded = true;
        notifyAll();
    }

    /** Discards the rest. */
    synchronized void fail(RuntimeException cause) {
        failure = failure == null ? cause : failure;
        removeQueued();
        notifyAll();
    }

    /** Waits for more bytes. Empty: the body has ended. */
    synchronized ByteString take() {
        while (!isFull() && !hasEnded && failure == null) {
            try {
                wait();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                fail(CancelReason.REQUESTED.toException());
            }
        }
        if (failure != null) {
            throw failure;
        }
        return removeQueued();
    }

    private ByteString removeQueued() {
        if (isFull()) {
            resume.run();
        }
        ByteString taken = queued;
        queued = ByteString.EMPTY;
        return taken;
    }
}
