package io.diagon.coordinator.core.search.phase;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.TrackedRequest;
import io.diagon.coordinator.core.search.fanout.Deadline;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.fanout.PlannedShard.NodeGroup;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.fanout.ShardFanOut;
import io.diagon.coordinator.core.search.model.EncodedDocument;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.search.ProfiledPart;
import io.diagon.protocol.search.ShardFetchResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the documents of the hits on the page. Each shard is asked on the node and reader that found its hits, so
 * there is no other copy to retry on. Data nodes send large results in several responses, so that neither side holds
 * more memory than the request has accounted for.
 *
 * <p>An instance belongs to one search, and is used by one thread at a time.
 */
final class FetchPhase {
    /** The objects and references that a document needs on the heap besides its bytes. */
    private static final long OVERHEAD_BYTES = 128;

    private final NodeClient client;
    private final SearchPlan plan;
    private final List<SearchHit> hits;
    private final Deadline deadline;
    private final TrackedRequest tracked;
    private final int fetchFrom;
    /** The documents that the shards have not sent with the hits, by the ordinal of the shard. */
    private final Map<Integer, ShardFetch> shards = new LinkedHashMap<>();

    private final List<ShardFailure> failures = new ArrayList<>();

    /**
     * @param failures the shards that failed; their hits are left out
     * @param profiles where each shard spent its time, by ordinal; empty if the search is not profiled
     */
    record Results(List<SearchHit> hits, List<ShardFailure> failures, Map<Integer, List<ProfiledPart>> profiles) {}

    /**
     * The documents to fetch from one shard.
     *
     * @param docs the doc ids, in the order of the hits
     * @param fetched the encoded documents that have arrived, for the first of {@code docs}
     * @param profiles of the responses so far
     */
    private record ShardFetch(
            ShardQueryResult found, List<Integer> docs, List<EncodedDocument> fetched, List<ProfiledPart> profiles) {
        List<Integer> missing() {
            return docs.subList(fetched.size(), docs.size());
        }

        PlannedShard shard() {
            PlannedShard shard = found.shard();
            return shard.withCopies(List.of(found.node()), false);
        }

        ShardFetch add(ByteString response, boolean isAlone, RequestMemory memory) throws IOException {
            List<EncodedDocument> documents = new ArrayList<>();
            ShardFetchResponse rest = EncodedDocument.readAll(response, !isAlone, documents);
            if (rest.hasProfile()) {
                profiles.add(rest.getProfile());
            }
            if (documents.size() > missing().size()) {
                throw new IOException("response has more documents than were requested");
            }
            long bytes = 0;
            for (EncodedDocument document : documents) {
                bytes += document.bytes().size() + OVERHEAD_BYTES;
            }
            memory.add(bytes, "<fetch_results>");
            fetched.addAll(documents);
            return this;
        }
    }

    FetchPhase(NodeClient client, SearchPlan plan, List<SearchHit> hits, Deadline deadline, TrackedRequest tracked) {
        this.client = client;
        this.plan = plan;
        this.hits = hits;
        this.deadline = deadline;
        this.tracked = tracked;
        this.fetchFrom = hits.isEmpty() ? 0 : plan.requests().getFirst().getFetchFrom();
        for (SearchHit hit : hits) {
            if (fetchedByQuery(hit) == null) {
                ShardQueryResult found = hit.shardResult();
                shards.computeIfAbsent(
                                found.shard().ordinal(),
                                ordinal ->
                                        new ShardFetch(found, new ArrayList<>(), new ArrayList<>(), new ArrayList<>()))
                        .docs()
                        .add(hit.doc());
            }
        }
    }

    /** Sends the first requests and returns without waiting. */
    PendingResult<Results> start() {
        if (shards.isEmpty()) {
            return PendingResult.done(assemble());
        }
        return send(List.copyOf(shards.values())).then(first -> {
            List<ShardFetch> incomplete = receive(first);
            while (!incomplete.isEmpty()) {
                int before = countFetched(incomplete);
                List<ShardFetch> requested = incomplete;
                incomplete = receive(send(requested).finish());
                if (!incomplete.isEmpty() && countFetched(requested) == before) {
                    throw new SearchException(ErrorCode.INTERNAL, "data nodes returned no documents");
                }
            }
            return assemble();
        });
    }

    private PendingResult<ShardFanOut<ShardFetch>> send(List<ShardFetch> incomplete) {
        List<ByteString> specs = plan.requests().stream()
                .map(each -> RequestScope.current().encode(plan.request().fetchSpec(each)))
                .toList();
        boolean isAlone = plan.hasOneShardPerNode();
        ShardFanOut<ShardFetch> fanOut = new ShardFanOut<>(
                group -> plan.request()
                        .cancellation()
                        .add(client.fetch(
                                group.node(), request(group, specs.get(group.variant())), canSearchWithout(group))),
                (shard, node, result) -> get(shard.ordinal())
                        .add(result.getResponse(), isAlone, plan.request().memory()),
                shard -> shard.withCopies(List.of(), false),
                null,
                tracked,
                plan.request().memory());
        return fanOut.start(
                incomplete.stream().map(ShardFetch::shard).toList(),
                deadline,
                fetched -> fetched.missing().isEmpty());
    }

    /** Whether the search could run again without this node. Unlike a retry, it may use copies that it has tried. */
    private boolean canSearchWithout(NodeGroup group) {
        return group.shards().stream()
                .allMatch(shard -> get(shard.ordinal()).found().shard().copies().size() > 1);
    }

    /** Returns the shards that have more documents to send. */
    private List<ShardFetch> receive(ShardFanOut<ShardFetch> round) {
        failures.addAll(round.failures());
        return round.results().stream()
                .filter(shard -> !shard.missing().isEmpty())
                .toList();
    }

    private ShardFetch get(int ordinal) {
        return Objects.requireNonNull(shards.get(ordinal));
    }

    private NodeFetchRequest request(NodeGroup group, ByteString spec) {
        NodeFetchRequest.Builder request = NodeFetchRequest.newBuilder()
                .setFetchSpec(spec)
                .setScriptMillis(Deadline.UNLIMITED.toMillis())
                .setUser(plan.request().caller().memory().user())
                .addAllStatsGroups(plan.body().getStatsGroupsList());
        for (PlannedShard shard : group.shards()) {
            ShardFetch fetch = get(shard.ordinal());
            request.addShards(NodeFetchRequest.ShardFetch.newBuilder()
                    .setTarget(shard.target())
                    .setReaderGeneration(fetch.found().readerGeneration())
                    .addAllDocs(fetch.missing()));
        }
        return request.build();
    }

    /** The document that the shard has sent with the hit; null if it has not. */
    private @Nullable EncodedDocument fetchedByQuery(SearchHit hit) {
        List<EncodedDocument> documents = hit.shardResult().documents();
        int index = hit.position() - fetchFrom;
        return index >= 0 && index < documents.size() ? documents.get(index) : null;
    }

    private Results assemble() {
        List<SearchHit> fetched = new ArrayList<>(hits.size());
        Map<Integer, Iterator<EncodedDocument>> complete = new HashMap<>();
        shards.forEach((ordinal, shard) -> {
            if (shard.missing().isEmpty()) {
                complete.put(ordinal, shard.fetched().iterator());
            }
        });
        for (SearchHit hit : hits) {
            EncodedDocument known = fetchedByQuery(hit);
            Iterator<EncodedDocument> later =
                    complete.get(hit.shardResult().shard().ordinal());
            if (known != null) {
                fetched.add(hit.with(known));
            } else if (later != null) {
                fetched.add(hit.with(later.next()));
            }
        }
        Map<Integer, List<ProfiledPart>> profiles = new HashMap<>();
        shards.forEach((ordinal, shard) -> profiles.put(ordinal, shard.profiles()));
        return new Results(fetched, failures, profiles);
    }

    private static int countFetched(List<ShardFetch> shards) {
        return shards.stream().mapToInt(shard -> shard.fetched().size()).sum();
    }
}
