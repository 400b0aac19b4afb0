package io.diagon.cluster.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The rules that keep acknowledged writes safe and visible, each with a change of the product that breaks it. */
enum Rule {
    ACKNOWLEDGE_WHEN_ALL_IN_SYNC_HAVE_IT(
            "datanode/lifecycle/replication/PrimaryGroup", "return await(logged.maxSeqNo(),", "return await(-1,"),
    SYNC_BEFORE_ANSWERING("datanode/lifecycle/replication/ReplicaSession", "open.translog().sync(end);", ""),
    WAIT_FOR_THE_COMMITTED_REMOVAL(
            "datanode/lifecycle/replication/ReplicaSender",
            "boolean removed =",
            "group.removeCopy(allocationId); boolean removed ="),
    FENCE_BY_TERM("datanode/lifecycle/replication/ReplicaSession", "if (copy.assignment().primary()) {", """
            var log = copy.replicationState();
            if (term < assigned) {
                return work.apply(open, new ReplicaPosition(term, term, log.history(), log.maxSeqNo()));
            } else if (copy.assignment().primary()) {"""),
    TRUNCATE_DIVERGED_LOG(
            "datanode/lifecycle/replication/ReplicaSession", "lastCommon < position.maxSeqNo()", "lastCommon < -1"),
    SEND_ONLY_ACKNOWLEDGED_VIEWS(
            "datanode/lifecycle/replication/ViewSender", "await(view.checkpoint(), PAUSE)", "await(-1, PAUSE)"),
    COMMIT_ONLY_ACKNOWLEDGED_VIEWS(
            "datanode/storage/shard/ShardMaintenance", "awaitGlobalCheckpoint(view.checkpoint());", ""),
    COMMIT_A_VIEW_AHEAD_OF_THE_LOG(
            "datanode/storage/shard/ShardMaintenance", "if (!shard.assignment().searchOnly()) { flush(); }", ""),
    TRIM_ONLY_TO_THE_COMMIT(
            "datanode/storage/shard/ShardMaintenance",
            "shard.trimLog(translog, commit(),",
            "shard.trimLog(translog, Math.max(commit(), shard.replicationState().maxSeqNo()),"),
    FEED_ONLY_ACKNOWLEDGED_CHANGES(
            "datanode/api/changes/ChangeReader", "globalCheckpoint().get() + 1", "maxSeqNo() + 1"),
    COPY_THE_RETAINED_LOG("datanode/lifecycle/replication/ReplicaSession", ".ifPresent(progress::setMissingSeqNo)", ""),
    REPLAY_BEFORE_A_PROMOTION(
            "datanode/storage/shard/IndexShard", "new LogReplay(this, open, writes)::run", "() -> {}"),
    REFRESH_WAITS_FOR_THE_COPIES(
            "datanode/lifecycle/replication/PrimaryViews", ">= wanted.generation", ">= wanted.generation - 1"),
    START_ONLY_WITH_THE_REQUIRED_VIEW("datanode/lifecycle/replication/ReplicaSender", "&& views.hasRequiredView()", ""),
    GET_ONLY_IF_THE_VIEW_COVERS_THE_LOG("datanode/storage/shard/ReplicaView", "|| !covers(Long.MAX_VALUE)", ""),
    NEW_TERM_AFTER_REOPENING(
            "datanode/storage/shard/ReplicationState", "reopenedTerm = reopened ? wanted.primaryTerm() : 0;", ""),
    REPORT_ONLY_COPIES_THAT_CAUGHT_UP(
            "datanode/lifecycle/replication/ReplicationTracker",
            "&& copy.checkpoint >= Math.max(globalCheckpoint, inherited)",
            ""),
    PRIMARY_ONLY_WHEN_IN_SYNC(
            "datanode/lifecycle/replication/PrimaryGroups",
            "if (!inSync.contains(shard.assignment().allocationId()))",
            "if (false)"),
    OPEN_ONLY_THE_ASSIGNED_COPY(
            "datanode/storage/shard/ShardOpener", "assignment.requireUsable(known, createEmpty);", ""),
    PROMOTE_FROM_IN_SYNC(
            "master/allocation/PrimaryShardAllocator",
            "inSync.contains(copy.getAllocationId())",
            "!inSync.isEmpty() && !copy.getSearchOnly()"),
    ACCEPT_STARTED_ONLY_IN_ITS_TERM(
            "master/allocation/ShardEvents", "command.getPrimaryTerm() != index.getPrimaryTerms(number)", "false"),
    NEW_TERM_FOR_A_NEW_PRIMARY(
            "master/allocation/PrimaryShardAllocator", "index.incrementPrimaryTerm(lostPrimary.getShard());", ""),
    ONE_COPY_PER_NODE(
            "master/allocation/AllocationDeciders",
            "no(\"a copy of this shard is already allocated to this node\")",
            "yes()"),
    REPORT_UNTIL_ANSWERED(
            "datanode/lifecycle/cluster/ShardReports",
            "LOG.debug(\"report was not delivered [{}]\", key, e);",
            "new java.util.concurrent.Semaphore(0).acquireUninterruptibly();"),
    UPLOAD_ONLY_ACKNOWLEDGED_VIEWS(
            "datanode/lifecycle/remote/UploadSchedule",
            "return shard.maintenance().shareCommitted()",
            "shard.remote().resume(); return io.diagon.datanode.storage.shard.SharedView.of(shard.engine())"),
    RECORD_ONLY_IN_THE_TERM("master/index/UploadChanges", "&& index.getPrimaryTerms(shard) == term", ""),
    START_FROM_THE_NEWER_VIEW(
            "datanode/storage/shard/ShardAssignment",
            "ViewFiles.hasRemoteSegments(own) ||",
            "!ViewFiles.hasRemoteSegments(own) &&"),
    WAKE_AFTER_EVERY_REQUEST_TO_BE_IDLE("datanode/lifecycle/replication/IdleTracker", "mayBeIdle |= idle;", ""),
    SWEEP_ONLY_FINISHED_UPLOADS(
            "datanode/storage/repository/UploadName",
            "term < index.getPrimaryTerms(shard.number())",
            "term <= index.getPrimaryTerms(shard.number())"),
    A_STOPPED_PRIMARY_FAILS_ITS_REFRESHES("datanode/lifecycle/replication/PrimaryViews", "throw stopped;", ""),
    ONLY_THE_OWNER_CHANGES_THE_BUCKET("datanode/storage/repository/Ownership", "if (owner.hasRefusal())", "if (false)"),
    RESTORE_THE_NEWEST_STATE("master/discovery/Adoption", "newest.known() ? newest : state", "state"),
    CREATE_NO_COPY_BY_AN_OLD_STATE(
            "datanode/lifecycle/cluster/ShardAssignmentReconciler",
            "!confirmed && wouldCreate(",
            "false && wouldCreate("),
    REFUSE_WRITES_IN_A_HANDOFF("datanode/api/write/RebuildWrites", "split.getPhase() == Split.Phase.HANDOFF ||", ""),
    REFUSE_THE_COPIES_OF_AN_EARLIER_RUN("datanode/api/write/RebuildWrites", "&& rebuild.getRun() == run", ""),
    COPY_ALL_CHANGES_BEFORE_THE_SWITCH(
            "coordinator/api/rebuild/RebuildRun",
            "while (!Lists.transform(",
            "while (ends.isEmpty() && !Lists.transform("),
    REPAIR_FROM_THE_DISK("datanode/lifecycle/scrub/BlobScrub", "storage.rewrite(broken);", "");

    private final String file;
    private final String code;
    private final String broken;

    Rule(String file, String code, String broken) {
        this.file = file;
        this.code = code;
        this.broken = broken;
    }

    /** Few runs have a rebuild, so its rules get only those. */
    long seed(long run) {
        return file.contains("/Rebuild") ? Faults.Kind.REBUILD.seed(run) : run;
    }

    Path source() {
        return Path.of("../..", file.split("/")[0] + "-service", "src/main/java/io/diagon", file + ".java");
    }

    /** Fails unless the source has the code exactly once. */
    String brokenSource() throws IOException {
        String anySpacing = code.replace(" ", "")
                .chars()
                .mapToObj(Character::toString)
                .map(Pattern::quote)
                .collect(Collectors.joining("\\s*"));
        String[] around = Files.readString(source()).split(anySpacing);
        if (around.length != 2) {
            throw new AssertionError("the code of " + this + " has changed [" + file + "] [" + code + "]");
        }
        return around[0] + broken + around[1];
    }
}
