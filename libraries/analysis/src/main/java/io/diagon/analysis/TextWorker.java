package io.diagon.analysis;

import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.diagon.analysis.worker.TextService;
import io.diagon.block.ScriptHost;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.Ledger;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.Sender;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.worker.TextWork;
import io.diagon.protocol.worker.TextWorkResult;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.shard.ShardScripts;
import io.diagon.worker.FrameSocket;
import io.diagon.worker.Supervisor;
import io.diagon.worker.WorkerCall;
import io.diagon.worker.WorkerCommand;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The data node's side of its worker, which runs analyzers, regular expressions and scripts. Until
 * {@link #useProcesses}, the work runs on the calling thread and has no limits. Thread-safe.
 */
public final class TextWorker {
    /** Only for work that hangs without computing. {@code CpuBudget} has the limits. */
    private static final Duration DEADLINE = Duration.ofMinutes(5);
    /** A search has its own. */
    private static final Duration NO_DEADLINE = ChronoUnit.FOREVER.getDuration();
    /** Other calls may fill the heap of the worker or of the node for a while. */
    private static final int ESSENTIAL_ATTEMPTS = 5;

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Supplier<TextService> inProcess = Suppliers.memoize(TextService::new);
    /** Pays for the messages in the heap of the node. */
    private final RequestBreaker messages =
            new RequestBreaker(() -> Runtime.getRuntime().maxMemory() / 3);

    private final Lock repeats = new ReentrantLock(true);
    private volatile @Nullable Supervisor supervisor;
    private volatile UnaryOperator<String> ownerOfIndex = _ -> "";

    /** Later work runs in child processes, until this process ends. Only the first call sets their heap. */
    public synchronized Supervisor useProcesses(long heapBytes, Ledger ledger) {
        if (supervisor == null) {
            supervisor = new Supervisor(
                    "text", WorkerCommand.plain(TextService.class), heapBytes, heapBytes / 3 * 2, ledger);
        }
        return supervisor;
    }

    /** Pays for a request of the engine in the heap of the node. */
    public RequestMemory openMemory() {
        return messages.open();
    }

    /** The owner of work that no index defines. Unknown users are one owner, so new names gain them nothing. */
    public static String sender() {
        return "user " + Sender.current().user();
    }

    /** The {@link Sender#owner} of the index, or an empty text. */
    String ownerOf(String index) {
        return ownerOfIndex.apply(index);
    }

    /** The function takes the name of an index, and returns its {@link Sender#owner}, or an empty text. */
    public void setOwners(UnaryOperator<String> ownerOfIndex) {
        this.ownerOfIndex = ownerOfIndex;
    }

    /**
     * The owner of work with the analyzers of an index. The text or the analyzer may be at fault, so the pair of their
     * users is blamed. More indices gain a user nothing, and neither user can move the other's own work.
     */
    String senderIn(String index) {
        String user = Sender.current().user();
        if (user.isEmpty()) {
            return "index " + index;
        }
        String owner = Sender.of(ownerOfIndex.apply(index)).user();
        return owner.equals(user) ? sender() : sender() + " in the indices of [" + owner + "]";
    }

    /** The owner of the essential work of an index. Its blame does not move the requests of any user. */
    String openingsOf(String index) {
        return "openings of the indices of [" + Sender.of(ownerOf(index)).user() + "]";
    }

    /**
     * Runs a request to a shard whose scripts go to the worker. If another user ends the worker, it runs again.
     *
     * @param isOverdue ends the scripts with SCRIPT. Other threads call it too
     * @return the statistics of the scripts
     */
    public TextWorkResult runScripts(ShardId shard, BooleanSupplier isOverdue, Consumer<ScriptHost> request) {
        TextWork work = TextWork.newBuilder().setScriptsOfShard(shard).build();
        Supervisor processes = supervisor;
        if (processes == null) {
            ShardScripts scripts = inProcess.get().scriptsOf(shard);
            request.accept((call, columns) -> Sandbox.until(
                    isOverdue,
                    () -> scripts.answer(call, (name, from) -> columns.read(name, from, Sandbox.account()))));
            return inProcess.get().answer(work);
        }
        WorkerCall call = new WorkerCall(sender(), System.nanoTime(), NO_DEADLINE);
        try {
            return processes.call(
                    call, socket -> new ScriptCalls(socket, messages, isOverdue).run(call, work, request));
        } catch (SearchException failed) {
            throw failed.code() == ErrorCode.TASK_CANCELLED && isOverdue.getAsBoolean() ? Sandbox.outOfTime() : failed;
        }
    }

    /**
     * @param owner is blamed if the work ends the worker
     * @throws SearchException for invalid or slow input; CIRCUIT_BREAKING for all other failures, because the engine
     *     never skips a value for this error
     */
    public TextWorkResult call(String owner, TextWork work) {
        Supervisor processes = supervisor;
        TextWorkResult result = processes == null ? inProcess.get().answer(work) : send(processes, owner, work);
        if (result.hasFailure()) {
            throw new SearchException(result.getFailure());
        }
        return result;
    }

    /**
     * Essential work has succeeded before, but may not fit into the small worker, or beside more of its kind. So its
     * repeats have no owner, and run one at a time.
     */
    private TextWorkResult send(Supervisor processes, String owner, TextWork work) {
        boolean isEssential = work.getIsEssential();
        for (int attempt = 1; ; attempt++) {
            try {
                return attempt == 1 ? exchange(processes, owner, work) : repeat(processes, work);
            } catch (SearchException failed) {
                boolean isInputAtFault =
                        failed.code() == ErrorCode.CPU_LIMIT || failed.code() == ErrorCode.ILLEGAL_ARGUMENT;
                if (isInputAtFault && !isEssential) {
                    throw failed;
                }
                if (isInputAtFault || !isEssential || attempt == ESSENTIAL_ATTEMPTS) {
                    throw new SearchException(
                            ErrorCode.CIRCUIT_BREAKING, failed.toFailure().getReason(), failed);
                }
            }
            Uninterruptibles.sleepUninterruptibly(PAUSE);
        }
    }

    private TextWorkResult repeat(Supervisor processes, TextWork work) {
        repeats.lock();
        try {
            return exchange(processes, "", work);
        } finally {
            repeats.unlock();
        }
    }

    private TextWorkResult exchange(Supervisor processes, String owner, TextWork work) {
        return processes.call(new WorkerCall(owner, System.nanoTime(), DEADLINE), socket -> exchange(socket, work));
    }

    private TextWorkResult exchange(FrameSocket socket, TextWork work) throws IOException {
        try (RequestMemory memory = messages.open()) {
            memory.add(work.getSerializedSize(), "<worker_call>");
            socket.send(work.toByteString());
            ByteString frame = socket.receive(memory);
            memory.add(MessageHeap.objectsIfLarge(TextWorkResult.getDescriptor(), frame), "<worker_result>");
            // An update keeps its source, and pays only for that. A view would keep the results of all others too.
            if (work.hasUpdates()) {
                memory.add(frame.size(), "<worker_result>");
                return TextWorkResult.parseFrom(frame);
            }
            return FrameSocket.parse(frame, TextWorkResult.parser());
        }
    }
}
