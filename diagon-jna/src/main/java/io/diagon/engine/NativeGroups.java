package io.diagon.engine;

import com.google.common.hash.Hashing;
import io.diagon.memory.CpuScheduler;
import io.diagon.memory.Sender;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Tells the engine the workload group of a thread, and lets the {@link CpuScheduler} pause its searches. An exception
 * that leaves an upcall would end the process.
 */
public final class NativeGroups {
    /** sizeof(diagon_group). */
    private static final int GROUP_BYTES = 24;

    private NativeGroups() {}

    /** The memory that the large requests of a {@link Sender#group} hold in the engine, and the shards it owns. */
    public static long memoryBytes(String group) {
        return DiagonLibrary.diagon_group_bytes(keyOf(group));
    }

    /** The name of a {@link Sender#group} in the engine; 0 without one. */
    public static long keyOf(String group) {
        return group.isEmpty() ? 0 : Hashing.sha256().hashUnencodedChars(group).asLong();
    }

    static void register() {
        DiagonLibrary.diagon_set_scheduler(
                Upcalls.addressOf(GroupSource.class, FunctionDescriptor.ofVoid(ValueLayout.JAVA_LONG)),
                Upcalls.addressOf(AwaitTurn.class, FunctionDescriptor.of(ValueLayout.JAVA_INT)));
    }

    /** A {@code diagon_group_source}. */
    static final class GroupSource {
        private GroupSource() {}

        static void onCall(long out) {
            try {
                Sender sender = Sender.current();
                boolean hasShare = sender.memory() < 1;
                MemorySegment.ofAddress(out)
                        .reinterpret(GROUP_BYTES)
                        .asByteBuffer()
                        .order(ByteOrder.nativeOrder())
                        .putLong(keyOf(sender.group()))
                        .putDouble(hasShare ? sender.memory() : 0)
                        .putInt(hasShare && sender.isEnforced() ? 1 : 0)
                        .putInt(NativeTexts.isOnEventLoop() ? 0 : 1);
            } catch (Throwable _) {
                // The request counts without a group.
            }
        }
    }

    /** A {@code diagon_await_turn}. */
    static final class AwaitTurn {
        private AwaitTurn() {}

        static int onCall() {
            try {
                return CpuScheduler.awaitTurn() ? 1 : 0;
            } catch (Throwable _) {
                return 1;
            }
        }
    }
}
