package io.diagon.engine;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A pool of memory blocks outside the heap for the arguments and answers of native calls. Each block belongs to one
 * call at a time.
 */
final class CallMemory {
    static final int BLOCK_BYTES = 64 * 1024;

    /** The most blocks that are allocated; they are never freed. A power of two. */
    private static final int BLOCKS = 64;
    /** Slots that are searched for a free block before another one is allocated. */
    private static final int PROBES = 4;
    /** Distance between slots, so that threads do not share cache lines. */
    private static final int STRIDE = 16;

    private static final AtomicReferenceArray<@Nullable Block> FREE = new AtomicReferenceArray<>(BLOCKS * STRIDE);
    private static final AtomicInteger ALLOCATED = new AtomicInteger();

    private CallMemory() {}

    /** A buffer in native byte order, and its address. */
    record Block(ByteBuffer buffer, long address) {
        static Block of(MemorySegment memory) {
            return new Block(memory.asByteBuffer().order(ByteOrder.nativeOrder()), memory.address());
        }
    }

    /** Returns a block of {@link #BLOCK_BYTES} bytes; null if no free one is found. */
    static @Nullable Block borrow() {
        int first = firstSlot();
        for (int i = 0; i < PROBES; i++) {
            Block block = FREE.getAndSet(slot(first + i), null);
            if (block != null) {
                return block;
            }
        }
        int allocated = ALLOCATED.get();
        while (allocated < BLOCKS) {
            if (ALLOCATED.compareAndSet(allocated, allocated + 1)) {
                return Block.of(Arena.global().allocate(BLOCK_BYTES, Long.BYTES));
            }
            allocated = ALLOCATED.get();
        }
        return null;
    }

    /** Terminates, since there is a slot for every block. */
    static void release(Block block) {
        int first = firstSlot();
        for (int i = 0; ; i++) {
            int slot = slot(first + i);
            if (FREE.getPlain(slot) == null && FREE.compareAndSet(slot, null, block)) {
                return;
            }
        }
    }

    private static int firstSlot() {
        return (int) Thread.currentThread().threadId();
    }

    private static int slot(int number) {
        return (number & BLOCKS - 1) * STRIDE;
    }
}
