package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Uploads;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The writes of one index, and the promises that it has made about them. */
final class History implements Invariant {
    /** Reading the disks after every promise would double the time of a run. */
    private static final int AUDITS_IN_THOUSAND = 150;

    /** @param source no other write has it; empty for a deletion */
    record Write(int shard, long term, long seqNo, String id, String source) {
        static Write of(int shard, WriteOperation operation, WriteResult result) {
            return new Write(
                    shard,
                    result.getPrimaryTerm(),
                    result.getSeqNo(),
                    operation.getId(),
                    operation.getSource().toStringUtf8());
        }
    }

    private record Position(int shard, long term, long seqNo) {}

    /** By shard: the last write that was acknowledged with a refresh, and without a failed copy. */
    final Map<Integer, Long> refreshed = new HashMap<>();

    private final SimulatedCluster cluster;
    private final String uuid;
    private final Map<Position, Write> indexed = new HashMap<>();
    private final Map<Position, Write> comparedAndSet = new HashMap<>();
    /** By shard and sequence number. */
    private final Map<Integer, NavigableMap<Long, Write>> acknowledged = new HashMap<>();
    /** By shard: no operation up to this one may be lost. */
    private final Map<Integer, Long> reliedOn = new HashMap<>();

    History(SimulatedCluster cluster, String uuid) {
        this.cluster = cluster;
        this.uuid = uuid;
    }

    /** It has no shards after its deletion. */
    private IndexMetadata index() {
        return cluster.masters.state().indexByUuid(uuid).orElse(IndexMetadata.getDefaultInstance());
    }

    NavigableMap<Long, Write> acknowledged(int shard) {
        return acknowledged.computeIfAbsent(shard, _ -> new TreeMap<>());
    }

    /** An engine has applied a batch. Copies compare their logs by terms and sequence numbers alone. */
    void indexed(int shard, WriteBatch batch, WriteBatchResult results) {
        for (int i = 0; i < results.getResultsCount(); i++) {
            if (!results.getResults(i).hasFailure() && !batch.getOperations(i).hasSeqNo()) {
                Write write = Write.of(shard, batch.getOperations(i), results.getResults(i));
                requireOnly(
                        indexed,
                        new Position(shard, write.term, write.seqNo),
                        write,
                        "a term uses a sequence number twice");
            }
        }
    }

    /** A client was told that the write is safe, or has read it in real time. */
    void acknowledge(Write write) {
        requireOnly(acknowledged(write.shard), write.seqNo, write, "an acknowledged write was replaced");
        reliesOn(write.shard, write.seqNo);
    }

    void comparedAndSet(WriteOperation operation, Write write) {
        requireOnly(
                comparedAndSet,
                new Position(write.shard, operation.getIfPrimaryTerm(), operation.getIfSeqNo()),
                write,
                "compare-and-set succeeded twice");
    }

    private static <K> void requireOnly(Map<K, Write> writes, K key, Write write, String otherwise) {
        Write first = writes.computeIfAbsent(key, _ -> write);
        Invariant.require(first.equals(write), otherwise, first, write);
    }

    /** A client, a commit or the view of a replica has the operations up to this one, and can not give them back. */
    void reliesOn(int shard, long seqNo) {
        if (cluster.keepsPromises()
                && shard < index().getNumberOfShards()
                && seqNo > reliedOn.getOrDefault(shard, -1L)) {
            reliedOn.put(shard, seqNo);
            Invariant.require(
                    index().getInSync(shard).getAllocationIdsCount() > 0,
                    "the masters take a shard with writes for new",
                    shard);
            requireUploadedIfIdle(shard);
            if (Scheduler.current().chance(AUDITS_IN_THOUSAND)) {
                audit(shard);
            }
        }
    }

    @Override
    public void committed(ClusterState before, ClusterState after) {
        IndexMetadata index = index();
        before.indexByUuid(index.getUuid()).ifPresent(known -> {
            for (int shard = 0; shard < index.getNumberOfShards(); shard++) {
                requireUploadedIfIdle(shard);
                Invariant.require(
                        uploaded(index, shard) >= uploaded(known, shard),
                        "a manifest lacks operations of an earlier one",
                        shard);
                if (!index.getInSync(shard).equals(known.getInSync(shard))
                        || uploaded(index, shard) > reliedOn.getOrDefault(shard, -1L)) {
                    audit(shard);
                }
            }
        });
    }

    private static long uploaded(IndexMetadata index, int shard) {
        return index.containsUploads(shard)
                ? Uploads.of(index, shard).getSummary().getCheckpoint()
                : -1;
    }

    private void requireUploadedIfIdle(int shard) {
        Invariant.require(
                !Uploads.isIdle(index(), shard) || uploaded(index(), shard) >= reliedOn.getOrDefault(shard, -1L),
                "the manifest of an idle shard lacks operations",
                shard);
    }

    void audit() {
        IntStream.range(0, index().getNumberOfShards()).forEach(this::audit);
    }

    /** Each copy that the masters may promote would keep all promises after a loss of power. */
    private void audit(int shard) {
        IndexMetadata index = index();
        long needed = Math.max(reliedOn.getOrDefault(shard, -1L), uploaded(index, shard));
        for (SimulatedNode node : cluster.nodes) {
            DurableCopy copy = DurableCopy.readIfInSync(node.disk, index, shard);
            if (copy == null) {
                continue;
            }
            // The primary of an idle shard starts without files.
            long start = Math.max(
                    copy.committed(),
                    index.getInSync(shard).getAllocationIdsCount() == 1 ? uploaded(index, shard) : -1);
            for (long seqNo = start + 1; seqNo <= needed; seqNo++) {
                Long term = copy.terms().get(seqNo);
                Write write = acknowledged(shard).get(seqNo);
                Invariant.require(
                        term != null && (write == null || write.term == term),
                        "a copy in sync lacks an operation",
                        node.host,
                        shard,
                        seqNo,
                        write,
                        copy);
            }
        }
    }
}
