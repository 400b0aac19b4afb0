package io.diagon.master.allocation;

import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routing, primary terms and in-sync sets of one index while an allocation round changes them. */
final class MutableIndexRouting {
    private final IndexMetadata metadataBefore;
    private final List<ShardRouting> shardsBefore;
    private final ShardCounts counts;
    /** Null before a change, because a builder copies all aliases. */
    private IndexMetadata.@Nullable Builder changed;

    private List<ShardRouting> shards;
    /** Null after a change. */
    private @Nullable Map<Integer, List<ShardRouting>> byNumber;

    private boolean reverted;

    MutableIndexRouting(IndexMetadata index, List<ShardRouting> shards, ShardCounts counts) {
        this.metadataBefore = index;
        this.shardsBefore = shards;
        this.counts = counts;
        this.shards = new ArrayList<>(shards);
        shards.forEach(copy -> counts.add(index.getUuid(), copy));
    }

    /** The metadata before the round. Its primary terms and in-sync sets may be outdated. */
    IndexMetadata metadata() {
        return metadataBefore;
    }

    private IndexMetadata.Builder edit() {
        if (changed == null) {
            changed = metadataBefore.toBuilder();
        }
        return changed;
    }

    String uuid() {
        return metadataBefore.getUuid();
    }

    /** A live view. Callers that change the routing while they iterate must copy it first. */
    List<ShardRouting> shards() {
        return Collections.unmodifiableList(shards);
    }

    Stream<ShardRouting> copies(int number) {
        if (byNumber == null) {
            byNumber = shards.stream().collect(Collectors.groupingBy(ShardRouting::getShard));
        }
        return byNumber.getOrDefault(number, List.of()).stream();
    }

    ShardRouting primary(int number) {
        return copies(number).filter(ShardRouting::getPrimary).findFirst().orElseThrow();
    }

    List<String> inSync(int number) {
        return ShardCopies.inSyncIds(changed == null ? metadataBefore : changed, number);
    }

    /** Whether the copy is the primary of a shard that has never been started. */
    boolean isNewPrimary(ShardRouting copy) {
        return copy.getPrimary() && inSync(copy.getShard()).isEmpty();
    }

    void replace(ShardRouting copy, ShardRouting after) {
        shards.set(shards.indexOf(copy), after);
        byNumber = null;
        counts.remove(uuid(), copy);
        counts.add(uuid(), after);
    }

    void replaceAll(List<ShardRouting> after) {
        shards.forEach(copy -> counts.remove(uuid(), copy));
        shards = new ArrayList<>(after);
        byNumber = null;
        shards.forEach(copy -> counts.add(uuid(), copy));
    }

    void relocate(ShardRouting copy, String nodeId, String allocationId) {
        List<ShardRouting> after = new ArrayList<>(shards);
        RoutingChanges.startRelocation(after, copy, nodeId, allocationId);
        replaceAll(after);
    }

    /** @param empty the copy starts as a new, empty shard */
    void initialize(ShardRouting copy, String nodeId, String allocationId, boolean empty) {
        replace(
                copy,
                copy.toBuilder()
                        .setState(ShardRouting.State.INITIALIZING)
                        .setNodeId(nodeId)
                        .setAllocationId(allocationId)
                        .setCreateEmpty(empty)
                        .build());
    }

    /** Every new primary gets a new term, so that requests of the previous primary are rejected. */
    void incrementPrimaryTerm(int number) {
        edit().setPrimaryTerms(number, edit().getPrimaryTerms(number) + 1);
    }

    void requestBlobCheck(int number) {
        Uploads.requestCheck(edit(), number);
    }

    void removeFromRecoverySource(int number) {
        RoutingChanges.removeFromRecoverySource(edit(), number);
    }

    void setInSync(int number, List<String> allocationIds) {
        edit().setInSync(
                        number,
                        edit().getInSync(number).toBuilder()
                                .clearAllocationIds()
                                .addAllAllocationIds(allocationIds));
    }

    /** Ends the cursors of the change feed, because a forced primary may lack operations that they have passed. */
    void beginEpoch() {
        edit().setEpoch(edit().getEpoch() + 1);
    }

    /** Reverts all changes of the round. Later phases skip the index. */
    void revert() {
        replaceAll(shardsBefore);
        reverted = true;
    }

    boolean reverted() {
        return reverted;
    }

    /** Empty if the round has changed nothing. */
    Optional<Allocator.Change> change() {
        if (reverted) {
            return Optional.empty();
        }
        IndexMetadata after = changed == null ? metadataBefore : changed.build();
        if (shards.equals(shardsBefore) && after.equals(metadataBefore)) {
            return Optional.empty();
        }
        return Optional.of(new Allocator.Change(after, RoutingChanges.routing(after, shards)));
    }
}
