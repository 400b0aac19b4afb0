package io.diagon.analysis.worker;

import com.google.protobuf.Parser;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.ScriptColumn;
import io.diagon.protocol.worker.ScriptReply;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.shard.ShardScripts;
import io.diagon.worker.FrameSocket;
import io.diagon.worker.WorkerTask;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Answers the script calls of one request on one shard, and asks the node for their columns. For one thread. */
record SearchScripts(WorkerTask task, FrameSocket socket, ShardScripts scripts) {

    /** Returns when the node has ended the request. */
    void serve() throws IOException {
        while (true) {
            ScriptCall call = receive(ScriptCall.parser());
            if (call.getOperationCase() == ScriptCall.OperationCase.OPERATION_NOT_SET) {
                return;
            }
            task.checkCancelled();
            task.limitCpu(call.hasOpen() ? CpuBudget.BUILD_NANOS : Long.MAX_VALUE / 2);
            if (call.hasRun() && !scripts.hasState()) {
                task.renewDeadline(); // the garbage of a long search must not take the blame for a full heap
            }
            socket.send(Sandbox.until(task::isCancelled, () -> scripts.answer(call, this::read))
                    .toByteString());
        }
    }

    private ScriptColumn read(String name, int from) {
        try {
            socket.send(ScriptReply.newBuilder()
                    .setRead(ScriptReply.Read.newBuilder().setName(name).setFrom(from))
                    .build()
                    .toByteString());
            return receive(ScriptColumn.parser());
        } catch (IOException lost) {
            throw new UncheckedIOException(lost);
        }
    }

    private <T> T receive(Parser<T> parser) throws IOException {
        return FrameSocket.parse(socket.receive(Integer.MAX_VALUE), parser);
    }
}
