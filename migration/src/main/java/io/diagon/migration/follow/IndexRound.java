package io.diagon.migration.follow;

import io.diagon.client.Document;
import io.diagon.migration.destination.BulkWriter;
import io.diagon.migration.destination.Target;
import io.diagon.migration.destination.TargetIndex;
import io.diagon.migration.destination.Workers;
import io.diagon.migration.source.LiveIndex;
import io.diagon.migration.source.ShardPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Brings one index up to the checkpoints of the old cluster. The journal gets the new positions last, so an interrupted
 * round is repeated.
 *
 * <p>Each operation takes one sequence number. If a round finds a new document for each number, the old cluster has
 * deleted nothing. An index that only grows needs no {@link Ledger}. Any other index gets its entries in the first
 * round with an update or a deletion.
 */
final class IndexRound {
    private static final String POSITIONS = "positions";

    /** The uuid of the ledger that has all documents up to the positions. */
    private static final String LEDGER = "ledger";

    /** The uuid of the ledger that has an entry for each document in Diagon. */
    private static final String SWEPT = "swept";

    private static final int SWEEP_BATCH = 2000;

    private final Target target;
    private final TargetIndex copy;
    private final LiveIndex old;
    private final Ledger ledger;
    private final String ledgerUuid;
    private final String uuid;
    private final List<Long> positions;
    private final List<Long> checkpoints;
    private final boolean hasLedger;
    private final AtomicLong created = new AtomicLong();
    private final Set<Integer> shardsWithGaps = ConcurrentHashMap.newKeySet();

    IndexRound(Target target, LiveIndex old, Ledger ledger, String ledgerUuid, Collection<ShardPosition> shards) {
        this.target = target;
        this.copy = target.index(old.name());
        this.old = old;
        this.ledger = ledger;
        this.ledgerUuid = ledgerUuid;
        uuid = copy.start().orElseThrow().uuid();
        positions = positions(copy);
        // A new primary may report an older checkpoint for a moment.
        List<ShardPosition> ends = List.copyOf(shards);
        checkpoints = shards().stream()
                .map(shard -> Math.max(positions.get(shard), ends.get(shard).checkpoint()))
                .toList();
        hasLedger = copy.get(LEDGER).asString("").equals(ledgerUuid);
    }

    /** By shard, the sequence number of the old cluster up to which Diagon has all operations. */
    static List<Long> positions(TargetIndex copy) {
        return copy.get(POSITIONS)
                .asOptional()
                .map(saved -> saved.valueStream().map(JsonNode::asLong))
                .orElseGet(() -> copy.start().orElseThrow().shards().stream().map(ShardPosition::checkpoint))
                .toList();
    }

    String name() {
        return old.name();
    }

    private List<Integer> shards() {
        return IntStream.range(0, positions.size()).boxed().toList();
    }

    long operations() {
        return shards().stream()
                .mapToLong(shard -> checkpoints.get(shard) - positions.get(shard))
                .sum();
    }

    /** Whether Diagon may have deleted documents that the ledger does not know. */
    boolean needsSweep() {
        return hasLedger && !copy.get(SWEPT).asString("").equals(ledgerUuid);
    }

    void run(Workers workers) {
        old.refresh();
        workers.forEach(shards(), this::copyChanges);
        boolean needsLedger = !hasLedger && created.get() < operations();
        if (needsLedger) {
            workers.forEach(shards(), this::fillLedger);
            shardsWithGaps.addAll(shards()); // an interrupted round may have left entries
        }
        if (needsLedger || needsSweep() || !shardsWithGaps.isEmpty()) {
            ledger.refresh();
            workers.forEach(
                    shardsWithGaps,
                    shard -> ledger.findVanished(
                            new Ledger.Shard(uuid, shard),
                            old,
                            checkpoints.get(shard),
                            vanished -> deleteAbsent(shard, vanished)));
        }
        if (needsLedger || needsSweep()) {
            sweep(workers);
            copy.put(LEDGER, ledgerUuid);
        }
        copy.put(POSITIONS, checkpoints);
    }

    private void copyChanges(int shard) {
        BulkWriter entries = ledger.writer();
        // A document without its entry would stay if the old cluster deleted it during an interruption.
        BulkWriter documents = new BulkWriter(target, name(), entries::flush);
        long[] read = {0};
        old.read(shard, positions.get(shard), checkpoints.get(shard), true, document -> {
            if (hasLedger) {
                entries.index(ledger.entry(new Ledger.Shard(uuid, shard), document));
            }
            documents.index(document);
            read[0]++;
        });
        documents.flush();
        created.addAndGet(documents.created() + documents.rejected());
        if (read[0] < checkpoints.get(shard) - positions.get(shard)) {
            shardsWithGaps.add(shard);
        }
    }

    private void fillLedger(int shard) {
        BulkWriter entries = ledger.writer();
        old.read(
                shard,
                -1,
                checkpoints.get(shard),
                false,
                document -> entries.index(ledger.entry(new Ledger.Shard(uuid, shard), document)));
        entries.flush();
    }

    /** Only a real-time get of the old cluster allows a deletion. */
    private void deleteAbsent(int shard, List<Document> candidates) {
        List<Document> absent = old.findAbsent(candidates);
        BulkWriter documents = new BulkWriter(target, name());
        absent.forEach(documents::delete);
        documents.flush();
        BulkWriter entries = ledger.writer();
        absent.forEach(document -> entries.delete(ledger.entry(new Ledger.Shard(uuid, shard), document)));
        entries.flush();
    }

    /**
     * Deletes the documents that were gone before the ledger began. It reads all ids of Diagon. A document that was
     * updated meanwhile has no entry yet, so the next rounds sweep too, until the numbers agree.
     */
    private void sweep(Workers workers) {
        LiveIndex ours = copy.reader();
        // A rejected document has an entry, so the first equal numbers prove nothing.
        if (exceedsLedger(ours) || !hasLedger) {
            List<ShardPosition> ends = copy.positions();
            workers.forEach(IntStream.range(0, ends.size()).boxed().toList(), shard -> {
                List<Document> batch = new ArrayList<>();
                ours.read(shard, -1, ends.get(shard).checkpoint(), false, document -> {
                    batch.add(document);
                    if (batch.size() == SWEEP_BATCH) {
                        sweep(shard, batch);
                    }
                });
                sweep(shard, batch);
            });
        }
        if (!exceedsLedger(ours)) {
            copy.put(SWEPT, ledgerUuid);
        }
    }

    private void sweep(int shard, List<Document> batch) {
        deleteAbsent(shard, ledger.findUnknown(new Ledger.Shard(uuid, shard), batch));
        batch.clear();
    }

    private boolean exceedsLedger(LiveIndex ours) {
        ours.refresh();
        ledger.refresh();
        return ours.count() > ledger.count(uuid);
    }
}
