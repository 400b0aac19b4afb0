package io.diagon.cluster.simulation;

import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.view.ViewFile;
import io.diagon.settings.ClusterSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Deletes one recorded blob of a run, or flips a bit in it. The cluster must repair it, replace it, or report it. After
 * a report, the operator brings the blob back, so that no write is lost.
 */
final class BlobDamage {
    private static final long REPAIR_MILLIS = 100_000;

    private record Read(String blob, long from, long to) {}

    /** @param isRepairable a primary had the segment, and no earlier read can have told it that the blob is intact */
    private record Damage(ViewFile file, byte[] intact, boolean isRepairable) {
        String blob() {
            return file.getLocation().getBlob();
        }
    }

    private final Scheduler time = Scheduler.current();
    private final SimulatedBucket bucket;
    private final Set<Read> reads = new HashSet<>();
    private @Nullable Damage damage;

    BlobDamage(SimulatedBucket bucket) {
        this.bucket = bucket;
    }

    void onRead(String blob, long from, long to) {
        reads.add(new Read(blob, from, to));
    }

    boolean exists() {
        return damage != null;
    }

    boolean concerns(String blob) {
        return damage != null && damage.blob().equals(blob);
    }

    void inflict(SimulatedCluster cluster, boolean deletes) {
        List<ViewFile> files = bucket.recordedFiles(cluster.masters.state()).toList();
        // The reports of the unlisted indices of a rebuild reach no operator.
        if (damage != null || files.isEmpty() || cluster.rebuilds.hasBegun()) {
            return;
        }
        ViewFile file = time.pick(files);
        String blob = file.getLocation().getBlob();
        Path path = bucket.root.resolve(blob);
        int position = (int) (file.getLocation().getOffset() + file.getBytes() - 1);
        byte[] bytes = Unchecked.call(() -> Files.readAllBytes(path));
        boolean wasRead =
                reads.stream().anyMatch(read -> read.blob.equals(blob) && read.from <= position && position < read.to);
        damage = new Damage(file, bytes.clone(), !deletes && !wasRead && isOnPrimary(cluster, file));
        Simulation.print("DAMAGE", damage);
        Simulation.count(deletes ? "missing blobs" : "damaged blobs", 1);
        bytes[position] ^= 1;
        Unchecked.call(() -> deletes ? Files.deleteIfExists(path) : Files.write(path, bytes));
    }

    /** Only a committed segment outlives its process. */
    private static boolean isOnPrimary(SimulatedCluster cluster, ViewFile file) {
        return cluster.copies().stream()
                .filter(ShardRouting::getPrimary)
                .flatMap(copy -> cluster.committedSegments(copy).stream())
                .anyMatch(segment -> segment.getName().equals(file.getName()) && !segment.hasLocation());
    }

    /** Called when the other faults have ended. */
    void requireRepairOrReport(SimulatedCluster cluster) {
        if (damage == null) {
            return;
        }
        cluster.awaitRestore();
        Path path = bucket.root.resolve(damage.blob());
        for (long end = time.millis() + REPAIR_MILLIS;
                bucket.recordedFiles(cluster.masters.state()).anyMatch(damage.file::equals) && !isRepaired(path);
                time.sleep(4000)) {
            if (!damage.isRepairable && isReported(cluster)) {
                Simulation.count("reported blobs", 1);
                break;
            }
            Invariant.require(
                    time.millis() < end,
                    damage.isRepairable ? "a blob is not repaired" : "a lost blob is not reported",
                    damage.file);
            cluster.takeOver();
            cluster.execute(command -> command.getUpdateClusterSettingsBuilder()
                    .putPersistent(ClusterSettings.SCRUB_INTERVAL.name(), "3s"));
            cluster.execute(command -> command.getRerouteBuilder().setRetryFailed(true));
        }
        Unchecked.call(() ->
                Files.write(Files.createDirectories(path.getParent()).resolve(path.getFileName()), damage.intact));
    }

    private boolean isRepaired(Path blob) {
        int from = (int) damage.file.getLocation().getOffset();
        int to = from + (int) damage.file.getBytes();
        return blob.toFile().length() >= to
                && Arrays.equals(Unchecked.call(() -> Files.readAllBytes(blob)), from, to, damage.intact, from, to);
    }

    private boolean isReported(SimulatedCluster cluster) {
        return cluster.index().getUploadsMap().values().stream()
                        .anyMatch(upload -> upload.getCheck().getDamagedList().contains(damage.blob()))
                || cluster.copies().stream()
                        .anyMatch(copy ->
                                copy.getPrimary() && copy.getUnassignedDetails().contains(damage.blob()));
    }
}
