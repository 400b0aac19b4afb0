package io.diagon.cluster.simulation;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.simulation.History.Write;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Write and read as coordinators do, and check every answer. */
final class SimulatedClients {
    private static final int HOT_DOCUMENTS = 3;
    /** A refresh stops waiting for a late copy only after a longer time. */
    private static final Duration DEADLINE = Duration.ofSeconds(15);

    private final Scheduler time = Scheduler.current();
    private final SimulatedCluster cluster;
    /** The ids whose deletion was sent. They are never written again. */
    private final Set<String> deleted = new HashSet<>();

    private final int refreshesInThousand = time.pick(List.of(50, 250, 600));
    private int values;

    SimulatedClients(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Sends writes for this time, and does not wait for their answers. Pauses let shards become idle. */
    void run(long millis) {
        int pausesInThousand = time.pick(List.of(0, 40, 150));
        for (long end = time.millis() + millis; time.millis() < end; ) {
            Thread.startVirtualThread(this::writeAndRead);
            time.sleep(time.draw(time.chance(pausesInThousand) ? 6000 : time.chance(400) ? 10 : 700));
        }
    }

    void writeAndRead() {
        if (!cluster.keepsPromises()) {
            return;
        }
        int shard = time.draw(cluster.index().getNumberOfShards());
        RefreshPolicy refresh = !time.chance(refreshesInThousand)
                ? RefreshPolicy.NONE
                : time.pick(List.of(RefreshPolicy.IMMEDIATE, RefreshPolicy.WAIT_FOR));
        write(time.chance(800) ? cluster.masters.state() : cluster.masters.recentState(), shard, refresh);
        if (cluster.keepsPromises() && shard < cluster.index().getNumberOfShards()) {
            read(
                    time.pick(cluster.copies().stream()
                            .filter(copy -> copy.getShard() == shard)
                            .toList()),
                    refresh == RefreshPolicy.NONE,
                    5);
        }
    }

    /** Returns whether the primary has acknowledged the request. */
    boolean write(ClusterState known, int shard, RefreshPolicy refresh) {
        IndexMetadata index = SimulatedCluster.indexOf(known);
        if (shard >= index.getNumberOfShards()) {
            return false;
        }
        History history = cluster.history(index.getUuid());
        ShardBulk bulk = ShardBulk.newBuilder()
                .setShard(ShardKey.id(index, shard))
                .setWaitForActiveShards(time.chance(30) ? -1 : time.draw(2))
                .addAllOperations(Stream.generate(() -> operation(index, shard))
                        .limit(1 + time.draw(3))
                        .toList())
                .build();
        NodeBulkRequest request = NodeBulkRequest.newBuilder()
                .addShards(bulk)
                .setRefresh(refresh)
                .setTimeoutMillis(time.chance(200) ? 1000 : 12_000)
                .build();
        ShardBulkResult answer = known.primary(index.getUuid(), shard)
                .flatMap(primary ->
                        call(known, primary, node -> node.bulk(request).getShards(0)))
                .orElse(ShardBulkResult.getDefaultInstance());
        Simulation.note("written", shard, refresh, answer);
        for (int i = 0; i < answer.getResultsCount(); i++) {
            if (!answer.getResults(i).hasFailure()) {
                Write write = Write.of(shard, bulk.getOperations(i), answer.getResults(i));
                history.acknowledge(write);
                cluster.rebuilds.acknowledge(write, answer.getResults(i).getVersion());
                if (bulk.getOperations(i).hasIfSeqNo()) {
                    history.comparedAndSet(bulk.getOperations(i), write);
                }
                if (refresh != RefreshPolicy.NONE && answer.getFailedCopies() == 0) {
                    history.refreshed.merge(shard, write.seqNo(), Math::max);
                }
            }
        }
        return answer.getResultsCount() > 0;
    }

    boolean mayHaveDeleted(String id) {
        return deleted.contains(id);
    }

    private WriteOperation operation(IndexMetadata index, int shard) {
        History history = cluster.history(index.getUuid());
        String prefix = time.chance(300) ? "hot" + time.draw(HOT_DOCUMENTS) : "id" + values;
        WriteOperation.Builder operation = WriteOperation.newBuilder()
                .setId(IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> prefix + "-" + i)
                        .filter(id -> DocumentRouter.shard(id, "", index) == shard)
                        .findFirst()
                        .orElseThrow())
                .setSource(ByteString.copyFromUtf8("{\"n" + (time.chance(10) ? values : "") + "\":" + values++ + "}"));
        if (!history.acknowledged(shard).isEmpty() && time.chance(250)) {
            Write last = history.acknowledged(shard).lastEntry().getValue();
            operation.setId(last.id());
            if (last.id().startsWith("hot")) {
                operation.setIfSeqNo(last.seqNo()).setIfPrimaryTerm(last.term());
            } else {
                deleted.add(last.id());
                operation.setType(WriteOperation.Type.DELETE).clearSource();
            }
        }
        return operation.build();
    }

    /**
     * Reads the documents of the last writes, and returns whether the copy has answered. While the masters call a copy
     * started, it shows all acknowledged writes in real time, and otherwise all refreshed ones.
     */
    boolean read(ShardRouting copy, boolean isRealtime, int writes) {
        int shard = copy.getShard();
        History history = cluster.history();
        Map<String, Write> expected = new TreeMap<>();
        history
                .acknowledged(shard)
                .headMap(isRealtime ? Long.MAX_VALUE : history.refreshed.getOrDefault(shard, -1L), true)
                .descendingMap()
                .values()
                .stream()
                .limit(writes)
                .forEach(write -> expected.putIfAbsent(write.id(), write));
        List<GetResponse.Document> documents =
                get(copy, isRealtime, expected.keySet()).orElse(null);
        if (documents == null) {
            return false;
        }
        for (GetResponse.Document document : documents) {
            Write write = expected.get(document.getId());
            Invariant.require(
                    write == null
                            || document.hasFailure()
                            || (document.getFound()
                                    ? document.getSeqNo() >= write.seqNo()
                                    : deleted.contains(write.id())),
                    isRealtime ? "a get misses an acknowledged write" : "a view misses a refreshed write",
                    write,
                    document,
                    cluster.describe(copy));
            if (document.getFound()) {
                history.acknowledge(new Write(
                        shard,
                        document.getPrimaryTerm(),
                        document.getSeqNo(),
                        document.getId(),
                        document.getSource().toStringUtf8()));
            }
        }
        return documents.stream().noneMatch(GetResponse.Document::hasFailure);
    }

    /** Empty if the copy does not answer, or has ended meanwhile. The answer may have further documents. */
    Optional<List<GetResponse.Document>> get(ShardRouting copy, boolean isRealtime, Collection<String> ids) {
        GetRequest.Builder get = GetRequest.newBuilder().setRealtime(isRealtime);
        // A get of one document would choose its thread by the real page cache.
        Stream.concat(Stream.of("hot0-0", "hot1-0"), ids.stream())
                .forEach(id -> get.addDocumentsBuilder().setId(id).setSource(true));
        NodeGetRequest request = NodeGetRequest.newBuilder()
                .addShards(NodeGetRequest.ShardGet.newBuilder()
                        .setShard(cluster.shard(copy.getShard()))
                        .setRequest(get))
                .build();
        ShardResult answer = Optional.of(copy)
                .filter(ShardCopies::isActive)
                .flatMap(_ -> call(
                        cluster.masters.state(), copy, node -> node.get(request).getResults(0)))
                .orElse(null);
        if (answer == null || answer.hasFailure() || !cluster.copies().contains(copy)) {
            Simulation.note("not read", copy.getAllocationId(), answer);
            return Optional.empty();
        }
        return Optional.of(Unchecked.call(() -> GetResponse.parseFrom(answer.getResponse()))
                .getDocumentsList());
    }

    static <T> Optional<T> call(
            ClusterState known,
            ShardRouting copy,
            Function<ShardWriteServiceGrpc.ShardWriteServiceBlockingStub, T> call) {
        try {
            return Optional.ofNullable(known.node(copy.getNodeId()))
                    .map(node -> call.apply(ShardWriteServiceGrpc.newBlockingStub(
                                    Simulation.current().network.channel(node.getHost()))
                            .withDeadlineAfter(DEADLINE)));
        } catch (StatusRuntimeException noAnswer) {
            return Optional.empty();
        }
    }
}
