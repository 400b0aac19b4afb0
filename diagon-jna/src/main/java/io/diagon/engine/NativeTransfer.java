package io.diagon.engine;

import com.google.protobuf.ByteString;
import io.diagon.protocol.view.ShardView;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.LoggerFactory;

/** A transfer of the native engine. */
record NativeTransfer(long handle) implements ViewTransfer {
    private static final ScopedValue<Consumer<ViewTransfer>> LISTENER = ScopedValue.newInstance();

    /** A {@code diagon_merge_listener}, for calls within {@link #withListener}. */
    static final long MERGE_LISTENER =
            Upcalls.addressOf(NativeTransfer.class, FunctionDescriptor.ofVoid(ValueLayout.JAVA_LONG));

    static int withListener(Consumer<ViewTransfer> listener, IntSupplier merge) {
        return ScopedValue.where(LISTENER, listener).call(merge::getAsInt);
    }

    /**
     * Must not throw: an exception that leaves an upcall ends the process. After a failure, the next view carries the
     * segment.
     */
    static void onCall(long handle) {
        try (ViewTransfer merged = new NativeTransfer(handle)) {
            LISTENER.get().accept(merged);
        } catch (Throwable e) {
            LoggerFactory.getLogger(NativeTransfer.class).error("the listener of a merge has failed", e);
        }
    }

    @Override
    public ShardView description() {
        return NativeCall.receive(out -> DiagonLibrary.diagon_transfer_describe(handle, out), ShardView.parser());
    }

    @Override
    public ByteString read(String file, long offset, int length) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument name = call.argument(file);
            NativeCall.Result out = call.answer();
            NativeCall.check(DiagonLibrary.diagon_transfer_read(
                    handle, name.address(), name.length(), offset, length, out.address()));
            return call.takeBytes(out);
        }
    }

    @Override
    public void close() {
        NativeCall.check(DiagonLibrary.diagon_transfer_close(handle));
    }
}
