package io.diagon.master.rpc;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.Message;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.OldDefinitions;
import io.diagon.cluster.StateSize;
import io.diagon.cluster.StoredObject;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.index.StateLimits;
import io.diagon.master.state.Decision;
import io.diagon.master.state.Decision.Decider;
import io.diagon.memory.FairShare;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.record.ClusterRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds room in the heaps for the commands of users: on this master for the command, and on all nodes for the new
 * versions of its definitions. A coordinator cannot count the first, because a command outlives a short timeout.
 * Thread-safe.
 */
final class UserCommands {
    /** The heap of a waiting call and its thread. */
    private static final int CALL_BYTES = 32 << 10;
    /** By then, the heartbeats tell which of the replaced definitions the nodes still hold. */
    private static final Duration REPORT_TIME = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final StateLimits limits;
    private final Supplier<Map<String, Long>> oldDefinitions;
    private final long heapBytes;
    private final Duration patience;
    private final FairShare commands;
    private final Set<Change> unreported = ConcurrentHashMap.newKeySet();

    /**
     * @param oldDefinitions returns a new map with their heap, by owner
     * @param patience how long a command waits for room
     */
    UserCommands(StateLimits limits, Supplier<Map<String, Long>> oldDefinitions, long heapBytes, Duration patience) {
        this.limits = limits;
        this.oldDefinitions = oldDefinitions;
        this.heapBytes = heapBytes;
        this.patience = patience;
        this.commands = new FairShare(() -> heapBytes / 8);
    }

    /** @param executor decides in the command queue, and returns the state after the command */
    ClusterState execute(
            String user, ClusterCommand command, Decider decider, Function<Decider, ClusterState> executor) {
        long bytes = CALL_BYTES + MessageHeap.of(command);
        if (!commands.tryAcquire(user, bytes)) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    "the pending cluster commands are too many or too large" + FairShare.describeShare(user));
        }
        long end = System.nanoTime() + patience.toNanos();
        Change change = new Change();
        unreported.add(change);
        try {
            CommandTexts.check(command);
            while (true) {
                ClusterState after = executor.apply(state -> change.admit(state, decider.decide(state)));
                if (change.hasRoom) {
                    return after;
                }
                if (System.nanoTime() - end >= 0) {
                    throw new SearchException(
                            ErrorCode.REJECTED_EXECUTION,
                            "running requests still hold too many earlier versions of the cluster state"
                                    + FairShare.describeShare(user));
                }
                Uninterruptibles.sleepUninterruptibly(PAUSE);
            }
        } finally {
            commands.release(user, bytes);
            CompletableFuture.delayedExecutor(
                            change.bytes.isEmpty() ? 0 : REPORT_TIME.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> unreported.remove(change));
        }
    }

    /** The room of one command, from its decision until the nodes report it. */
    private final class Change {
        /** By owner. */
        private volatile Map<String, Long> bytes = Map.of();

        private volatile boolean hasRoom;

        Decision admit(ClusterState state, Decision decision) {
            Map<String, Long> written = new HashMap<>();
            Map<String, Long> replaced = new HashMap<>();
            long encoded = 0;
            for (ClusterRecord record : decision.records()) {
                Definition before = Definition.before(state, record);
                Definition after = Definition.after(record);
                after.addUnshared(before, written);
                before.addUnshared(after, replaced);
                encoded += record.getSerializedSize();
            }
            // A master has about three copies of the definitions while it replicates them, and five of their records.
            long heap = written.values().stream().mapToLong(Long::longValue).sum();
            if (heap > heapBytes / 8 || encoded > heapBytes / 20) {
                throw SearchException.invalid("the change is too large for the heap of the master; change fewer or "
                        + "smaller indices at a time, bytes [" + Math.max(heap, encoded) + "]");
            }
            bytes = Map.of();
            long ofSnapshots = copyOfSnapshots(state, decision);
            hasRoom = (written.isEmpty() || limits.hasRoom(state, written, old()))
                    && (ofSnapshots <= CALL_BYTES
                            || old().getOrDefault(OldDefinitions.SNAPSHOTS, 0L) <= limits.spareBytes());
            if (!hasRoom) {
                return Decision.NOTHING;
            }
            replaced.forEach((owner, size) -> written.merge(owner, size, Math::max));
            if (ofSnapshots > CALL_BYTES) {
                written.put(OldDefinitions.SNAPSHOTS, ofSnapshots);
            }
            bytes = written;
            return decision;
        }

        private Map<String, Long> old() {
            Map<String, Long> old = oldDefinitions.get();
            unreported.forEach(other -> other.bytes.forEach((owner, size) -> old.merge(owner, size, Long::sum)));
            return old;
        }
    }

    /**
     * The heap of the copy of all repositories and operations that the decision makes on each node. Its size never
     * refuses it, because a snapshot that has begun must end.
     */
    private static long copyOfSnapshots(ClusterState state, Decision decision) {
        long bytes = 0;
        for (ClusterRecord record : decision.records()) {
            if (record.hasSnapshotsPut()) {
                bytes = StateSize.heapOf(record.getSnapshotsPut());
            } else if (state.indexByUuid(record.getIndexRemoved())
                    .filter(Uploads::isEnabled)
                    .isPresent()) {
                bytes = Math.max(
                        bytes,
                        (long) MessageHeap.OBJECT_BYTES * state.snapshots().getTombstonesCount());
            }
        }
        return bytes;
    }

    /** A version of an index or of a stored object. */
    private record Definition(String owner, List<Message> parts) {
        private static final Definition NONE = new Definition(FairShare.NO_USER, List.of());

        static Definition before(ClusterState state, ClusterRecord record) {
            return state.indexByUuid(record.hasIndexPut() ? record.getIndexPut().getUuid() : record.getIndexRemoved())
                    .map(Definition::of)
                    .or(() -> Optional.ofNullable(StoredObject.changedBy(record))
                            .flatMap(state.objects()::replacedBy)
                            .map(Definition::of))
                    .orElse(NONE);
        }

        static Definition after(ClusterRecord record) {
            StoredObject object = StoredObject.changedBy(record);
            if (object != null) {
                return object.isRemovedBy(record) ? NONE : of(object);
            }
            return record.hasIndexPut() ? of(record.getIndexPut()) : NONE;
        }

        private static Definition of(IndexMetadata index) {
            return new Definition(index.getOwner(), StateSize.partsOf(index));
        }

        private static Definition of(StoredObject object) {
            return new Definition(object.owner(), List.of(object.value()));
        }

        void addUnshared(Definition other, Map<String, Long> byOwner) {
            parts.stream()
                    .filter(part -> !other.parts.contains(part))
                    .forEach(part -> byOwner.merge(owner, StateSize.heapOf(part), Long::sum));
        }
    }
}
