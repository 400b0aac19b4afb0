package io.diagon.block;

import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.ScriptColumn;
import io.diagon.protocol.worker.ScriptReply;

/**
 * Runs the scripts of one request on one shard. The engine calls it on the thread of the request. An exception fails
 * the request.
 */
@FunctionalInterface
public interface ScriptHost {
    /** The reply is never a read. The columns are valid until it returns. */
    ScriptReply answer(ScriptCall call, Columns columns);

    /** The documents of a call, in the engine. */
    @FunctionalInterface
    interface Columns {
        /**
         * Copies a column from a document on. Fails with CIRCUIT_BREAKING if the account or the engine lacks memory.
         */
        ScriptColumn read(String name, int from, MemoryAccount memory);
    }
}
