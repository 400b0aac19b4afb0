package io.diagon.cluster.simulation;

import io.diagon.datanode.repository.UploadName;
import io.diagon.protocol.view.BlobLocation;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a refresh makes searchable. Its segments hold these operations. If {@code remote} is set, one of them is only in this blob. */
record View(
        long generation,
        List<Operation> operations,
        @Nullable UploadName remote) {
    long checkpoint() {
        return operations.size() - 1;
    }

    ShardView description() {
        return ShardView.newBuilder()
                .addAllSegments(
                        remote == null
                                ? List.of()
                                : List.of(ViewFile.newBuilder()
                                        .setLocation(BlobLocation.getDefaultInstance())
                                        .build()))
                .setGeneration(generation)
                .setCheckpoint(checkpoint())
                .build();
    }
}
