package io.diagon.cluster.simulation;

import io.diagon.protocol.view.ShardView;
import java.util.List;

/** What a refresh makes searchable. Its segments hold these operations. */
record View(long generation, List<Operation> operations) {
    long checkpoint() {
        return operations.size() - 1;
    }

    ShardView description() {
        return ShardView.newBuilder()
                .setGeneration(generation)
                .setCheckpoint(checkpoint())
                .build();
    }
}
