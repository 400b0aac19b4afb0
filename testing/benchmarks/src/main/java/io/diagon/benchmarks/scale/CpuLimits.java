package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.cluster.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Holds nodes with their workers to a share of a core, each in its own cgroup of version 1 or 2. Needs root. */
final class CpuLimits implements AutoCloseable {
    private static final Path MOUNT = Path.of("/sys/fs/cgroup");
    private static final boolean IS_VERSION_2 = Files.exists(MOUNT.resolve("cgroup.controllers"));
    private static final Path ROOT = IS_VERSION_2 ? MOUNT : MOUNT.resolve("cpu");
    /** The kernel's default in both versions. */
    private static final int PERIOD_MICROS = 100_000;

    private final List<Path> groups = new ArrayList<>();

    /** Fails if this process may not create cgroups. */
    CpuLimits() throws IOException {
        if (!Files.isWritable(ROOT)) {
            throw new IOException("the option share needs the right to write [" + ROOT + "]");
        }
        if (IS_VERSION_2) {
            Files.writeString(ROOT.resolve("cgroup.subtree_control"), "+cpu");
        }
    }

    void limit(long pid, double share) throws IOException {
        Path group = Files.createDirectories(ROOT.resolve("diagon-benchmark-" + pid));
        groups.add(group);
        Files.writeString(
                group.resolve(IS_VERSION_2 ? "cpu.max" : "cpu.cfs_quota_us"),
                Long.toString(Math.round(share * PERIOD_MICROS)));
        for (long process : ProcessUsage.withWorkers(pid)) {
            Files.writeString(group.resolve("cgroup.procs"), Long.toString(process));
        }
    }

    /** Frees the processes, and deletes their groups. */
    @Override
    public void close() throws IOException {
        for (Path group : groups) {
            for (String pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
                Files.writeString(ROOT.resolve("cgroup.procs"), pid);
            }
            Files.delete(group);
        }
    }
}
