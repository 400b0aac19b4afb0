package io.diagon.cluster.simulation;

import io.diagon.datanode.repository.UploadName;
import io.diagon.datanode.translog.TermHistory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    /** The blob of a remote segment in the commit. */
    @Nullable
    UploadName remote;

    long primaryTerm;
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
        remote = null;
        logStart = 0;
    }

    /** The log continues after the view. */
    void skipTo(View view) {
        log.addAll(view.operations().subList(log.size(), view.operations().size()));
        trim(log.size());
    }

    /** Commits the view of a manifest, and trims the log up to it. */
    void commitManifest(View view) {
        log.subList(0, Math.min(log.size(), view.operations().size())).clear();
        log.addAll(0, view.operations());
        commit = view.operations();
        remote = view.remote();
        trim(commit.size());
    }

    void delete() {
        wipe();
        present = false;
        allocationId = "";
        history = TermHistory.NONE;
    }
}
