package io.diagon.engine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.block.ScriptHost;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.script.ScriptField;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.ScriptReply;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes the script calls of the native engine to a {@link ScriptHost}. */
public final class NativeScripts {
    // The members of diagon_script_call, and its operations
    private static final int OPERATION = 0;
    private static final int SCRIPT = 1;
    private static final int SCRIPT_LENGTH = 2;
    private static final int HANDLE = 3;
    private static final int NEEDS_SCORES = 4;
    private static final int COUNT = 5;
    private static final int SCORES = 6;
    private static final int BUCKETS = 7;
    private static final int NUMBERS = 8;
    private static final int MEMBERS = 9;
    private static final int OPEN = 0;
    private static final int COMBINE = 2;
    private static final String LABEL = "<script>";

    private static final ScopedValue<NativeScripts> CURRENT = ScopedValue.newInstance();
    private static final long UPCALL = upcall();

    private final ScriptHost host;
    private @Nullable Throwable failure;

    private NativeScripts(ScriptHost host) {
        this.host = host;
    }

    /**
     * Runs a search or fetch whose scripts go to the host. Needs a platform thread. Rethrows the exception of a script
     * that fails.
     */
    public static <T> T with(ScriptHost host, Supplier<T> request) {
        NativeScripts scripts = new NativeScripts(host);
        DiagonLibrary.diagon_script_set_host(UPCALL);
        try {
            return ScopedValue.where(CURRENT, scripts).call(request::get);
        } catch (SearchException failed) {
            throw switch (scripts.failure) {
                case null -> failed;
                case SearchException known -> known;
                default ->
                    new SearchException(
                            ErrorCode.INTERNAL, "unexpected failure [" + scripts.failure + "]", scripts.failure);
            };
        } finally {
            DiagonLibrary.diagon_script_set_host(0);
        }
    }

    private static long upcall() {
        FunctionDescriptor signature = FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG);
        return Upcalls.addressOf(NativeScripts.class, signature);
    }

    /** Must not throw: an exception that leaves an upcall ends the process. */
    static int onCall(long address) {
        NativeScripts scripts = CURRENT.get();
        try {
            scripts.answer(NativeColumns.at(address, (long) MEMBERS * Long.BYTES));
            return 0;
        } catch (Throwable e) {
            scripts.failure = e;
            return 1;
        }
    }

    private void answer(MemorySegment members) throws InvalidProtocolBufferException {
        long[] call = members.toArray(ValueLayout.JAVA_LONG);
        int count = (int) call[COUNT];
        ScriptReply reply;
        try (RequestMemory memory = NativeTexts.WORKER.openMemory()) {
            reply = host.answer(encode(call, memory.inSteps()), new NativeColumns(members.address(), count));
        }
        if (reply.hasOpened()) {
            members.setAtIndex(ValueLayout.JAVA_LONG, HANDLE, reply.getOpened().getHandle());
            members.setAtIndex(
                    ValueLayout.JAVA_LONG, NEEDS_SCORES, reply.getOpened().getNeedsScores() ? 1 : 0);
        } else if (call[NUMBERS] != 0) {
            reply.getResult()
                    .copyTo(NativeColumns.at(call[NUMBERS], (long) count * Double.BYTES)
                            .asByteBuffer());
        } else {
            try (NativeCall arguments = new NativeCall()) {
                NativeCall.Argument values = arguments.argument(reply.getResult());
                NativeCall.check(
                        DiagonLibrary.diagon_script_return(members.address(), values.address(), values.length()));
            }
        }
    }

    private static ScriptCall encode(long[] call, MemoryAccount memory) throws InvalidProtocolBufferException {
        ScriptCall.Builder message = ScriptCall.newBuilder().setHandle((int) call[HANDLE]);
        if (call[OPERATION] == OPEN) {
            memory.add(2 * call[SCRIPT_LENGTH], LABEL); // its parsed form
            message.getOpenBuilder()
                    .setField(ScriptField.parseFrom(NativeColumns.copy(call[SCRIPT], call[SCRIPT_LENGTH], memory)));
        } else if (call[OPERATION] == COMBINE) {
            message.setCombineBucket(
                    NativeColumns.at(call[BUCKETS], Integer.BYTES).get(ValueLayout.JAVA_INT, 0));
        } else {
            message.getRunBuilder()
                    .setDocuments((int) call[COUNT])
                    .setScores(NativeColumns.copy(call[SCORES], call[COUNT] * Double.BYTES, memory))
                    .setBuckets(NativeColumns.copy(call[BUCKETS], call[COUNT] * Integer.BYTES, memory))
                    .setWantsNumbers(call[NUMBERS] != 0);
        }
        return message.build();
    }
}
