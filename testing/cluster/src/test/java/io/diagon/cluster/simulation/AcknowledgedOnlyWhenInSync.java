package io.diagon.cluster.simulation;

import io.diagon.protocol.cluster.IndexMetadata;
import java.util.List;

/** Every copy in the in-sync set of the master has all acknowledged operations on its disk. */
final class AcknowledgedOnlyWhenInSync implements Invariant {
    @Override
    public void changed(SimulatedCluster cluster) {
        IndexMetadata index = cluster.index();
        for (SimulatedNode node : cluster.nodes()) {
            node.disks().forEach((shard, disk) -> {
                List<String> inSync = index.getInSync(shard).getAllocationIdsList();
                if (disk.present && inSync.contains(disk.allocationId)) {
                    List<Operation> safe = disk.safe();
                    for (Acknowledged.Write write : cluster.acknowledged.of(shard)) {
                        NoAcknowledgedWriteLost.requireHeld(write, safe, node.id() + " " + disk.allocationId);
                    }
                }
            });
        }
    }
}
