package io.diagon.cluster.simulation;

import io.diagon.cluster.simulation.jvm.JdkHooks;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.settings.IndexSettings;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One run: first with faults, then without. */
final class Simulation {
    /** Of all runs in this JVM. */
    static final Map<String, Long> COUNTS = new TreeMap<>();

    private static final long FAULTY_MILLIS = 25_000;
    private static final boolean IS_TRACED = Boolean.getBoolean("diagon.trace");
    private static Simulation current;

    final Path directory;
    final SimulatedNetwork network;
    final SimulatedBucket bucket;
    final BlobDamage damage;
    final boolean usesBucket;
    /** Consecutive seeds go through all kinds. */
    final Faults.Kind mainFault;

    final List<SimulatedCluster> clusters = new ArrayList<>();
    private final Scheduler time;
    private long fingerprint;

    /** @param directory the run creates and deletes it */
    Simulation(long seed, Path directory) {
        current = this;
        this.time = new Scheduler(seed);
        this.directory = directory;
        this.network = new SimulatedNetwork();
        this.bucket = new SimulatedBucket(directory.resolve("bucket"));
        this.damage = new BlobDamage(bucket);
        this.mainFault = Faults.Kind.of(seed);
        this.usesBucket = time.chance(350) || mainFault.needsBucket();
    }

    static Simulation current() {
        return current;
    }

    /** Returns the first violation. */
    Optional<Throwable> run() throws IOException {
        Optional<Throwable> violation = time.run(this::scenario);
        clusters.forEach(cluster -> cluster.nodes.forEach(SimulatedNode::kill));
        clusters.forEach(cluster -> cluster.rebuilds.kill());
        count("seconds", time.millis() / 1000);
        DurableFiles.deleteTree(directory);
        return violation;
    }

    private void scenario() {
        SimulatedCluster cluster = new SimulatedCluster("10.0.0.");
        clusters.add(cluster);
        cluster.start();
        network.setFaulty(true);
        bucket.setFaulty(true);
        cluster.faults.start();
        Thread.startVirtualThread(() -> cluster.feed.run(FAULTY_MILLIS));
        cluster.clients.run(FAULTY_MILLIS);
        note("FAULTS END");
        cluster.faults.stop();
        network.setFaulty(false);
        bucket.setFaulty(false);

        cluster.nodes.forEach(SimulatedNode::start);
        damage.requireRepairOrReport(cluster);
        cluster.rebuilds.requireEnd();
        cluster.requireRecovery();
        cluster.rebuilds.requireDocuments();
        cluster.feed.requireWholeLog();
        if (usesBucket && time.chance(200)) {
            mergeRemoteSegments(cluster);
        }
        count(
                "acknowledged writes",
                cluster.shards()
                        .map(shard -> cluster.history().acknowledged(shard).size())
                        .sum());

        // Restored masters end a rebuild before they own the bucket. The sweep does not know its blobs, and keeps them.
        boolean hasUnknownBlobs = cluster.faults.hasRestored() && cluster.rebuilds.hasBegun();
        if (usesBucket && clusters.size() == 1 && !hasUnknownBlobs && time.chance(200)) {
            requireSweep(cluster);
        }
    }

    /** Under faults, few segments live long enough to leave the disk before their merge. */
    private void mergeRemoteSegments(SimulatedCluster cluster) {
        cluster.set(IndexSettings.DATA_LOCALITY, "partial");
        time.sleep(7000);
        for (int segment = 0; segment < 12; segment++) {
            cluster.clients.write(cluster.masters.state(), 0, RefreshPolicy.IMMEDIATE);
        }
        time.sleep(5000);
        cluster.requireRecovery();
    }

    /** The blobs of a deleted index go, unless a snapshot may name them. */
    private void requireSweep(SimulatedCluster cluster) {
        long end = time.millis() + SimulatedCluster.HEALING_MILLIS;
        while (cluster.keepsPromises() || (bucket.has("indices") && !bucket.has("snapshots"))) {
            Invariant.require(time.millis() < end, "the blobs of a deleted index stay");
            // The masters refuse these commands during an election or a snapshot.
            if (cluster.keepsPromises() && cluster.takeOver()) {
                cluster.deleteIndex();
            }
            time.sleep(1000);
        }
    }

    /** Restores a backup of the masters into a second cluster that reaches the bucket, once. */
    void rehearseRestore() {
        if (clusters.size() == 1 && clusters.getFirst().index().getUploadsCount() > 0) {
            count("second clusters", 1);
            clusters.add(new SimulatedCluster("10.0.1."));
            Thread.startVirtualThread(() ->
                    clusters.getLast().rehearse(clusters.getFirst().masters.someBackup()));
        }
    }

    /** A hash of the kinds and the times of all noted events. */
    long fingerprint() {
        return fingerprint;
    }

    static boolean isTraced() {
        return IS_TRACED;
    }

    static void note(String event, @Nullable Object... values) {
        current.fingerprint = 31 * current.fingerprint + JdkHooks.nanoTime() + event.hashCode();
        print(event, values);
    }

    /** Adds a line to the trace. */
    static void print(String event, @Nullable Object... values) {
        if (IS_TRACED) {
            System.out.printf(
                    "%d %s %s %s%n",
                    current.time.millis(),
                    SimulatedProcess.current().name(),
                    event,
                    Arrays.toString(values).replaceAll("\\s+", " "));
        }
    }

    static void count(String what, long more) {
        COUNTS.merge(what, more, Long::sum);
    }

    static MeterRegistry noMeters() {
        MeterRegistry meters = new CompositeMeterRegistry();
        meters.config().meterFilter(MeterFilter.deny());
        return meters;
    }
}
