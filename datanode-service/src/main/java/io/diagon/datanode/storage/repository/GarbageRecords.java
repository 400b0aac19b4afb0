package io.diagon.datanode.storage.repository;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.error.SearchException;
import io.diagon.protocol.repository.GarbageRecord;
import io.diagon.settings.ClusterSettings;
import io.diagon.storage.BlobStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers in the repository since when each blob has been garbage. Each sweep replaces the record of the last one. A
 * lost record, or a new owner, starts all grace periods again.
 *
 * <p>A copy of the masters' volumes has the uuid of the owner. The names of the records reveal such a twin to both
 * clusters, and then neither deletes.
 */
final class GarbageRecords {
    private static final Logger LOG = LoggerFactory.getLogger(GarbageRecords.class);
    private static final String GARBAGE = "garbage";
    /** That is 7 MB. The grace periods of further blobs begin in a later sweep. */
    private static final int MAX_BLOBS = 500_000;

    private GarbageRecords() {}

    /**
     * Records the garbage, and returns the blobs whose grace period is over.
     *
     * @throws SearchException INVALID_REPOSITORY unless this cluster is the only owner
     */
    static List<BlobStore.Blob> update(
            BlobRepository repository, ClusterState state, List<BlobStore.Blob> garbage, long nowMillis) {
        String directory = GARBAGE + "/" + UploadName.root(state, repository.name());
        Ownership.Stamp stamp = new Ownership.Stamp(repository.ownership().require(), Incarnations.position(state));
        List<Ownership.Stamp> all = Ownership.Stamp.list(repository, directory);
        List<Ownership.Stamp> replaced = all.stream()
                .filter(other -> other.epoch() < stamp.epoch() || Incarnations.isOwn(state, other.position()))
                .toList();
        Map<Long, Long> since = replaced.isEmpty() || replaced.getLast().epoch() < stamp.epoch()
                ? Map.of()
                : read(repository, replaced.getLast().in(directory));

        long grace = ClusterSettings.SWEEP_GRACE_PERIOD.in(state.settings()).toMillis();
        List<BlobStore.Blob> due = new ArrayList<>();
        GarbageRecord.Builder record = GarbageRecord.newBuilder();
        int room = MAX_BLOBS - since.size();
        for (BlobStore.Blob blob : garbage) {
            long hash = ManifestBlobs.hash(blob.name());
            if (since.containsKey(hash) || room-- > 0) {
                long millis = since.getOrDefault(hash, nowMillis);
                record.addNameHashes(hash).addSinceMillis(millis);
                if (nowMillis - millis >= grace) {
                    due.add(blob);
                }
            }
        }
        repository.write(stamp.in(directory), record.build());
        repository.delete(replaced.stream()
                .filter(other -> !other.equals(stamp))
                .map(other -> new BlobStore.Blob(other.in(directory), 0, ""))
                .toList());
        if (replaced.size() < all.size()) {
            throw repository.ownership().refusal("is also swept by a copy of this cluster");
        }
        return due;
    }

    private static Map<Long, Long> read(BlobRepository repository, String name) {
        Map<Long, Long> since = new HashMap<>();
        try {
            GarbageRecord record = repository.read(name, GarbageRecord::parseFrom);
            for (int i = 0; i < record.getNameHashesCount(); i++) {
                since.put(record.getNameHashes(i), record.getSinceMillis(i));
            }
        } catch (SearchException unreadable) {
            LOG.warn("the grace periods of all garbage begin again: {}", unreadable.getMessage());
        }
        return since;
    }
}
