package io.diagon.cluster.simulation;

import java.util.List;

/** Each view and each commit has exactly the first operations of the log. The log has all later ones, and a primary has indexed them. */
final class ViewsFollowTheLog implements Invariant {
    @Override
    public void changed(SimulatedCluster cluster) {
        for (SimulatedProcess process : cluster.processes()) {
            for (SimulatedCopy copy : process.copies()) {
                if (copy.opened) {
                    check(copy);
                }
            }
        }
    }

    private static void check(SimulatedCopy copy) {
        CopyOnDisk disk = copy.disk;
        String node = copy.process.id();
        Invariant.require(isPrefix(copy.view.operations(), disk.log), "a view differs from the log", node);
        Invariant.require(isPrefix(disk.commit, disk.log), "a commit differs from the log", node);
        Invariant.require(disk.logStart() <= disk.commit.size(), "the log is trimmed beyond the commit", node);
        Invariant.require(
                !copy.assignment.primary() || copy.indexed.equals(disk.log), "a primary has not indexed its log", node);
    }

    private static boolean isPrefix(List<Operation> operations, List<Operation> log) {
        return operations.size() <= log.size() && operations.equals(log.subList(0, operations.size()));
    }
}
