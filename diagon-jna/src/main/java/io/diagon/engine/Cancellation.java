package io.diagon.engine;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Supplier;

/** Cancels a read: a flag outside the heap that the engine reads every few thousand documents or steps. */
public final class Cancellation {
    private static final ScopedValue<Cancellation> CURRENT = ScopedValue.newInstance();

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

    /** Makes calls of an engine on this thread. The flag stops their gets and their analysis. */
    public <T> T within(Supplier<T> calls) {
        return ScopedValue.where(CURRENT, this).call(calls::get);
    }

    /** Is 0 outside of {@link #within}. */
    static long currentAddress() {
        return CURRENT.isBound() ? CURRENT.get().address : 0;
    }

    /** The address of the flag: 4 bytes, not 0 once cancelled. Valid while this object is reachable. */
    long address() {
        return address;
    }
}
