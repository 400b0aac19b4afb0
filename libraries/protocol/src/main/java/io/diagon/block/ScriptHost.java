package io.diagon.block;

import com.google.protobuf.ByteString;
import io.diagon.protocol.script.ScriptField;
import io.diagon.protocol.script.ScriptValues;

/**
 * Runs the scripts of one request on one shard. The engine calls it on the thread of the request. An exception fails
 * the request.
 */
public interface ScriptHost {
    /** Compiles a script and returns its handle. */
    int open(ScriptField script);

    boolean needsScores(int handle);

    /** Hears of bytes before they are copied to the heap, and may refuse them. */
    void expectHeap(long bytes);

    /** Writes one number for each document. */
    void numbers(int handle, DocumentBlock block, double[] results);

    /**
     * Returns encoded {@link ScriptValues}. Those of a score script without a name are the texts that it passes to
     * {@code explanation.set}.
     */
    ByteString values(int handle, DocumentBlock block);

    /** Returns the encoded state of a bucket of {@code scripted_metric}. */
    ByteString combine(int handle, int bucket);
}
