package io.diagon.cluster.simulation;

import io.diagon.datanode.translog.TermHistory;
import java.util.ArrayList;
import java.util.List;

/** The files of one shard on one node. */
final class CopyOnDisk {
    boolean present;
    String allocationId = "";
    String clusterUuid = "";
    TermHistory history = TermHistory.NONE;
    final List<Operation> log = new ArrayList<>();
    /** Number of operations that survive a loss of power. */
    private int synced;
    /** The operations in the commit of the engine. */
    List<Operation> commit = List.of();
    /** The first operation that the log still has. */
    private int logStart;

    long maxSeqNo() {
        return log.size() - 1;
    }

    List<Operation> safe() {
        return log.subList(0, synced);
    }

    int logStart() {
        return logStart;
    }

    void sync() {
        synced = log.size();
    }

    void trim(int start) {
        sync();
        logStart = Math.max(logStart, start);
    }

    void losePower() {
        log.subList(synced, log.size()).clear();
    }

    void cut(long maxSeqNo) {
        log.subList((int) maxSeqNo + 1, log.size()).clear();
        synced = Math.min(synced, log.size());
    }

    void wipe() {
        log.clear();
        synced = 0;
        commit = List.of();
        logStart = 0;
    }

    /** The log continues after the view. */
    void skipTo(View view) {
        log.addAll(view.operations().subList(log.size(), view.operations().size()));
        trim(log.size());
    }

    void delete() {
        wipe();
        present = false;
        allocationId = "";
        history = TermHistory.NONE;
    }
}
