package io.diagon.master.rpc;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.index.IndexDefinitions;
import io.diagon.master.state.Decision;
import io.diagon.master.state.Decision.Decider;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.shard.CheckDefinitionRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands that may change index definitions. Before a definition is stored, a data node checks exactly this
 * definition, merged with all earlier changes, so that every data node can open the index.
 *
 * <p>The check runs outside of the command queue, between two decisions. If another command has changed the index
 * meanwhile, the new result is checked again. Thread-safe.
 */
final class CheckedCommands {
    /** Of the definitions that the commands of one sender hold. A larger command goes alone. */
    private static final int HELD_BYTES = 2 << 20;

    private final Check check;
    private final UserDecisions decisions;
    /** A tiny command may change whole definitions of many indices, so its own size does not bound its heap. */
    private final LoadingCache<String, Semaphore> roomBySender =
            CacheBuilder.newBuilder().weakValues().build(CacheLoader.from(() -> new Semaphore(HELD_BYTES, true)));

    /** See {@link io.diagon.master.state.CommandQueue#execute}. */
    @FunctionalInterface
    interface Executor {
        ClusterState execute(Decider decider, Duration timeout);
    }

    /** Throws an exception if data nodes cannot open an index with this definition. */
    @FunctionalInterface
    interface Check {
        void check(ClusterState state, IndexDefinitions.Changed definition);
    }

    CheckedCommands(Check check, UserDecisions decisions) {
        this.decisions = decisions;
        this.check = check;
    }

    /** @param user empty: the first changed index is the sender */
    ClusterState execute(String user, Executor executor, Decider decider, Duration timeout) {
        try (Command command = new Command(user, timeout)) {
            while (true) {
                ClusterState after = command.attempt(executor, decider);
                if (after != null) {
                    return after;
                }
                if (!command.awaitRoom(command.remaining())) {
                    throw new SearchException(
                            ErrorCode.REJECTED_EXECUTION, "too many changes of indices wait for their check");
                }
            }
        }
    }

    /** A command that waits for room holds neither a definition nor a state. It decides again afterwards. */
    private final class Command implements AutoCloseable {
        private final long startNanos = System.nanoTime();
        private final String user;
        private final Duration timeout;
        private Set<CheckDefinitionRequest> checked = Set.of();
        private @Nullable Semaphore room;
        private int neededBytes;
        private int heldBytes;

        Command(String user, Duration timeout) {
            this.user = user;
            this.timeout = timeout;
        }

        /** Throws if no time remains. */
        Duration remaining() {
            Duration remaining = timeout.minusNanos(System.nanoTime() - startNanos);
            if (!remaining.isPositive()) {
                throw new SearchException(
                        ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT,
                        "failed to process cluster event within [" + timeout + "]");
            }
            return remaining;
        }

        /** Returns null if the command must decide again. */
        @Nullable
        ClusterState attempt(Executor executor, Decider decider) {
            Set<CheckDefinitionRequest> earlier = checked;
            checked = Set.of(); // the definitions of earlier decisions would keep old mappings in the heap
            Set<CheckDefinitionRequest> definitions = new HashSet<>();
            List<IndexDefinitions.Changed> unchecked = new ArrayList<>();
            ClusterState state = executor.execute(
                    before -> {
                        Decision decision = decider.decide(before);
                        for (IndexDefinitions.Changed changed :
                                decisions.run(user, () -> IndexDefinitions.changed(before, decision))) {
                            changed.checkLevel(before.featureLevel());
                            definitions.add(changed.definition());
                            if (!earlier.contains(changed.definition())) {
                                unchecked.add(changed);
                            }
                        }
                        return unchecked.isEmpty() ? decision : Decision.NOTHING;
                    },
                    remaining());
            if (unchecked.isEmpty()) {
                return state;
            }
            if (room == null) {
                room = roomBySender.getUnchecked(
                        user.isEmpty() ? unchecked.getFirst().definition().getIndexName() : user);
            }
            long bytes = definitions.stream()
                    .mapToLong(CheckDefinitionRequest::getSerializedSize)
                    .sum();
            neededBytes = (int) Math.min(bytes, HELD_BYTES);
            if (awaitRoom(Duration.ZERO)) {
                for (IndexDefinitions.Changed changed : unchecked) {
                    var _ = remaining();
                    CurrentUser.run(user, () -> check.check(state, changed));
                }
                checked = definitions;
            }
            return null;
        }

        boolean awaitRoom(Duration wait) {
            if (room == null || neededBytes <= heldBytes) {
                return true;
            }
            releaseRoom(); // two commands that each wait with a part would wait for each other
            // Other commands add fields meanwhile. Without spare room, this one would lose its turn again and again.
            int bytes = Math.min(2 * neededBytes, HELD_BYTES);
            heldBytes = Uninterruptibles.tryAcquireUninterruptibly(room, bytes, wait) ? bytes : 0;
            return heldBytes > 0;
        }

        @Override
        public void close() {
            releaseRoom();
        }

        private void releaseRoom() {
            if (room != null) {
                room.release(heldBytes);
                heldBytes = 0;
            }
        }
    }
}
