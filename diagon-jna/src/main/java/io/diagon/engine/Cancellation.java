package io.diagon.engine;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Cancels a search: a flag outside the heap that the engine reads every few thousand documents. */
public final class Cancellation {
    private final ByteBuffer flag = ByteBuffer.allocateDirect(Integer.BYTES).order(ByteOrder.nativeOrder());
    private final long address = MemorySegment.ofBuffer(flag).address();

    /** Sets the flag for good, and does not wait for the search to stop. */
    public void cancel() {
        flag.putInt(0, 1);
    }

    /** Whether {@link #cancel} was called. The search may still be running. */
    public boolean cancelled() {
        return flag.getInt(0) != 0;
    }

    /** The address of the flag: 4 bytes, not 0 once cancelled. Valid while this object is reachable. */
    long address() {
        return address;
    }
}
