package io.diagon.master.rpc;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.index.IndexDefinitions;
import io.diagon.master.state.Decision;
import io.diagon.master.state.Decision.Decider;
import io.diagon.protocol.shard.CheckDefinitionRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Executes commands that may change index definitions. Before a definition is stored, a data node checks exactly this
 * definition, merged with all earlier changes, so that every data node can open the index.
 *
 * <p>The check runs outside of the command queue, between two decisions. If another command has changed the index
 * meanwhile, the new result is checked again.
 */
final class CheckedCommands {
    private final Executor executor;
    private final Check check;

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

    CheckedCommands(Executor executor, Check check) {
        this.executor = executor;
        this.check = check;
    }

    ClusterState execute(Decider decider, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        Set<CheckDefinitionRequest> checked = new HashSet<>();
        while (true) {
            Duration remaining = Duration.ofNanos(end - System.nanoTime());
            if (!remaining.isPositive()) {
                throw new SearchException(
                        ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT,
                        "failed to process cluster event within [" + timeout + "]");
            }
            Set<CheckDefinitionRequest> alreadyChecked = Set.copyOf(checked);
            checked.clear(); // the definitions of earlier decisions would keep old mappings in the heap
            List<IndexDefinitions.Changed> unchecked = new ArrayList<>();
            ClusterState state = executor.execute(
                    before -> {
                        Decision decision = decider.decide(before);
                        for (IndexDefinitions.Changed changed : IndexDefinitions.changed(before, decision)) {
                            checked.add(changed.definition());
                            if (!alreadyChecked.contains(changed.definition())) {
                                unchecked.add(changed);
                            }
                        }
                        return unchecked.isEmpty() ? decision : Decision.NOTHING;
                    },
                    remaining);
            if (unchecked.isEmpty()) {
                return state;
            }
            unchecked.forEach(changed -> check.check(state, changed));
        }
    }
}
