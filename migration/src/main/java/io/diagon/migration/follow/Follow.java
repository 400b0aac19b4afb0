package io.diagon.migration.follow;

import io.diagon.client.RemoteCluster;
import io.diagon.client.RemoteFailure;
import io.diagon.migration.copy.Copy;
import io.diagon.migration.destination.Installer;
import io.diagon.migration.destination.Target;
import io.diagon.migration.destination.TargetIndex;
import io.diagon.migration.destination.Workers;
import io.diagon.migration.metadata.Catalog;
import io.diagon.migration.metadata.Finding;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.LiveCatalog;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.migration.metadata.OldIndex;
import io.diagon.migration.metadata.Report;
import io.diagon.migration.metadata.Selection;
import io.diagon.migration.source.LiveIndex;
import io.diagon.migration.source.ShardPosition;
import io.diagon.migration.source.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Repeats the changes of the old cluster in Diagon, round by round. One thread uses it. */
public final class Follow {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Policies and roles change without a new cluster state. */
    private static final Duration CATALOG_AGE = Duration.ofSeconds(30);

    /** The key of an index whose count was equal after its last change. */
    private static final String COUNTED = "counted";

    private static final String GONE_BACK = "gone_back";

    private final RemoteCluster old;
    private final Target target;
    private final Workers workers;
    private final Selection selection;
    private final Set<String> writable = new HashSet<>();
    private final Set<String> printed = new HashSet<>();
    private Catalog catalog = new Catalog("", List.of(), List.of(), List.of());

    /** The selected copies whose originals are deleted. */
    private List<TargetIndex> deleted = List.of();

    private Report report = new Report();
    private String stateUuid = "";
    private long catalogNanos;
    private @Nullable Ledger ledger;
    private String ledgerUuid = "";

    /** @param differences as sentences; known only if the old cluster has not changed */
    private record Round(long operations, boolean hasChanged, List<String> differences) {}

    public Follow(RemoteCluster old, Target target, Workers workers, Selection selection) {
        this.old = old;
        this.target = target;
        this.workers = workers;
        this.selection = selection;
    }

    /** Runs until the process ends. It outlasts failures of both clusters. */
    public void run() throws InterruptedException {
        for (String last = ""; ; Thread.sleep(PAUSE)) {
            String line;
            try {
                line = describe(System.nanoTime(), round());
            } catch (RemoteFailure | MigrationFailure failure) {
                if (ledger == null) {
                    throw failure;
                }
                stateUuid = "";
                line = "failed, and tries again: " + failure.getMessage();
            }
            if (!line.equals(last) || line.startsWith("lag")) {
                System.out.printf("%tT %s%n", System.currentTimeMillis(), line);
            }
            last = line;
        }
    }

    /**
     * Follows until the old cluster is quiet, and then ends the migration.
     *
     * @param isForced whether it also ends if the clusters differ
     * @return whether they are equal
     */
    public boolean finish(boolean isForced) throws InterruptedException {
        target.indices().forEach(copy -> copy.put(COUNTED, false));
        Round round;
        do {
            long start = System.nanoTime();
            round = round();
            System.out.printf("%tT %s%n", System.currentTimeMillis(), describe(start, round));
            Thread.sleep(round.hasChanged ? PAUSE : Duration.ZERO);
        } while (round.hasChanged);
        if (!round.differences.isEmpty() && !isForced) {
            System.out.println("The migration is not finished. Mend the differences, or accept them with --force.");
            return false;
        }
        if (catalog.indices().isEmpty() && !deleted.isEmpty()) {
            System.out.println("The old cluster has no index left, so Diagon keeps its own.");
        } else {
            deleted.forEach(copy -> delete(copy, "has deleted it"));
        }
        workers.forEach(target.indices(), TargetIndex::resume);
        // The old cluster may have taken its policy from an index that is not followed.
        Map<String, JsonNode> policies = catalog.indices().stream()
                .filter(this::isFollowed)
                .collect(Collectors.toMap(OldIndex::name, this::policyOf));
        workers.forEach(
                Stream.concat(policies.keySet().stream().map(target::index), copiesOf(catalog))
                        .distinct()
                        .filter(TargetIndex::isIntact)
                        .toList(),
                copy -> copy.restartPolicy(policies.getOrDefault(copy.name(), MissingNode.getInstance())));
        target.resumePolicies();
        Objects.requireNonNull(ledger).delete();
        target.forget();
        System.out.println("The migration is finished. Send your applications to Diagon.");
        if (target.hasWaitingJobs()) {
            System.out.println("Then start their monitors and other jobs with diagon migrate enable.");
        }
        return round.differences.isEmpty();
    }

    private JsonNode policyOf(OldIndex index) {
        return report.blocks(Kind.POLICY, index.policy().path("policy_id").asString(""))
                ? MissingNode.getInstance()
                : index.policy();
    }

    private static String describe(long startNanos, Round round) {
        if (round.hasChanged) {
            return "lag %.1f s, %,d operations".formatted((System.nanoTime() - startNanos) / 1e9, round.operations);
        }
        return round.differences.isEmpty() ? "equal" : "different: " + String.join("; ", round.differences);
    }

    /** The checkpoints come first, so the catalog has the mappings of all operations up to them. */
    private Round round() {
        Map<String, Map<Integer, ShardPosition>> before = ShardPosition.read(old, "*");
        boolean hasChanged = updateCatalog();
        long operations = 0;
        List<String> differences = new ArrayList<>(report.stream()
                .filter(Finding::isBlocking)
                .map(finding -> finding.kind() + " " + finding.name() + " blocks")
                .toList());
        List<OldIndex> readable = new ArrayList<>();
        for (OldIndex index :
                catalog.indices().stream().filter(this::isFollowed).toList()) {
            Map<Integer, ShardPosition> shards = before.getOrDefault(index.uuid(), Map.of());
            Optional<Finding> unreadable = Source.findUnreadable(index, shards);
            if (unreadable.isPresent()) {
                differences.add(index.name() + ": " + unreadable.get().reason());
                continue;
            }
            if (hasGoneBack(index, shards)) {
                differences.add(index.name() + ": the old cluster has lost operations that Diagon has");
                continue;
            }
            if (target.index(index.name()).get(Copy.ALTERED).asBoolean(false)) {
                differences.add(index.name() + ": the checksums have differed since the copy");
            }
            readable.add(index);
            IndexRound round = new IndexRound(
                    target, LiveIndex.of(old, index), Objects.requireNonNull(ledger), ledgerUuid, shards.values());
            if (round.operations() > 0 || round.needsSweep()) {
                prepareWrites(target.index(index.name()));
                round.run(workers);
                operations += round.operations();
            }
        }
        if (operations == 0 && !hasChanged) {
            differences.addAll(compareCounts(readable));
            Map<String, Map<Integer, ShardPosition>> after = ShardPosition.read(old, "*");
            hasChanged =
                    readable.stream().anyMatch(index -> isAhead(index, after.getOrDefault(index.uuid(), Map.of())));
        }
        return new Round(operations, hasChanged || operations > 0, differences);
    }

    private boolean isSelected(TargetIndex copy) {
        return !copy.isOfEarlierCopy()
                && selection
                        .skips(Stream.of(copy.name(), copy.start().orElseThrow().dataStream())
                                .filter(name -> !name.isEmpty())
                                .toList())
                        .isEmpty();
    }

    private Stream<TargetIndex> copiesOf(Catalog all) {
        return target.indices().stream()
                .filter(copy -> copy.start().orElseThrow().cluster().equals(all.cluster()));
    }

    private boolean isFollowed(OldIndex index) {
        return target.index(index.name())
                        .start()
                        .filter(start -> start.identity().equals(index.identity()))
                        .isPresent()
                && !report.blocks(Kind.INDEX, index.name());
    }

    /** Such a shard uses sequence numbers again, so the mark stays when it has passed the position once more. */
    private boolean hasGoneBack(OldIndex index, Map<Integer, ShardPosition> shards) {
        TargetIndex copy = target.index(index.name());
        List<Long> positions = IndexRound.positions(copy);
        List<ShardPosition> starts = copy.start().orElseThrow().shards();
        if (!copy.get(GONE_BACK).asBoolean(false)
                && shards.entrySet().stream()
                        .anyMatch(shard -> shard.getValue().maxSeqNo() < positions.get(shard.getKey())
                                || shard.getValue().hasOtherHistory(starts.get(shard.getKey())))) {
            copy.put(GONE_BACK, true);
        }
        return copy.get(GONE_BACK).asBoolean(false);
    }

    private boolean isAhead(OldIndex index, Map<Integer, ShardPosition> shards) {
        List<Long> positions = IndexRound.positions(target.index(index.name()));
        return shards.entrySet().stream()
                .anyMatch(shard -> shard.getValue().maxSeqNo() > positions.get(shard.getKey()));
    }

    private void prepareWrites(TargetIndex copy) {
        if (!writable.contains(copy.name())) {
            copy.suspend(TargetIndex.FOR_WRITES);
            writable.add(copy.name());
        }
        if (copy.get(COUNTED).asBoolean(false)) {
            copy.put(COUNTED, false);
        }
    }

    /** Diagon has every document of the old cluster. So equal counts mean that it has no others. */
    private List<String> compareCounts(List<OldIndex> indices) {
        List<String> differences = new CopyOnWriteArrayList<>();
        workers.forEach(
                indices.stream()
                        .filter(index ->
                                !target.index(index.name()).get(COUNTED).asBoolean(false))
                        .toList(),
                index -> {
                    LiveIndex ours = target.index(index.name()).reader();
                    LiveIndex theirs = LiveIndex.of(old, index);
                    ours.refresh();
                    theirs.refresh();
                    long here = ours.count();
                    long there = theirs.count();
                    if (here == there) {
                        target.index(index.name()).put(COUNTED, true);
                    } else {
                        differences.add("%s has %,d documents in the old cluster and %,d in Diagon"
                                .formatted(index.name(), there, here));
                    }
                });
        return differences.stream().sorted().toList();
    }

    /** Returns whether the old cluster has a new index. */
    private boolean updateCatalog() {
        String current = old.get("/_cluster/state/version").path("state_uuid").asString();
        if (current.equals(stateUuid) && System.nanoTime() - catalogNanos < CATALOG_AGE.toNanos()) {
            return false;
        }
        Set<String> known = catalog.indices().stream().map(OldIndex::identity).collect(Collectors.toSet());
        Catalog all = LiveCatalog.read(old, selection);
        report = new Report();
        catalog = all.select(selection, report);
        if (ledger == null) {
            requireCopied(all);
        }
        if (all.hasPolicies()) {
            target.pausePolicies();
        }
        Set<String> names = all.indices().stream().map(OldIndex::name).collect(Collectors.toSet());
        Set<String> aliasNames = catalog.indices().stream()
                .flatMap(index -> index.aliases().propertyNames().stream())
                .collect(Collectors.toSet());
        copiesOf(all)
                .filter(copy -> aliasNames.contains(copy.name()) && isSelected(copy))
                .forEach(copy -> delete(copy, "has replaced it by an alias"));
        deleted = copiesOf(all)
                .filter(copy -> !names.contains(copy.name()) && isSelected(copy))
                .toList();
        all.indices().stream()
                .filter(index -> selection.overlooks(index) && isFollowed(index))
                .forEach(index -> report.add(Finding.blocks(
                        Kind.INDEX, index.name(), "an earlier copy has it. Name it in copy --index, or in --exclude")));
        deleted.forEach(copy -> report.add(Finding.skipped(
                Kind.INDEX,
                copy.name(),
                "the old cluster has deleted it. --finish deletes it in Diagon, unless --exclude names it")));
        target.install(catalog, this::follow, report);
        target.deleteOthers(all);
        Map<String, JsonNode> aliases = new HashMap<>();
        deleted.stream()
                .filter(TargetIndex::isIntact)
                .forEach(copy -> aliases.put(copy.name(), MissingNode.getInstance()));
        catalog.indices().stream()
                .filter(this::isFollowed)
                .forEach(index -> aliases.put(index.name(), index.aliases()));
        target.setAliases(aliases, report);
        report.stream()
                .filter(finding -> !finding.reason().isEmpty() && printed.add(finding.toString()))
                .forEach(System.out::println);
        Ledger opened = Ledger.of(target, all.cluster());
        ledgerUuid = opened.open();
        ledger = opened;
        stateUuid = current;
        catalogNanos = System.nanoTime();
        return !known.isEmpty() && catalog.indices().stream().anyMatch(index -> !known.contains(index.identity()));
    }

    private void requireCopied(Catalog all) {
        List<TargetIndex> copies = target.indices();
        for (TargetIndex copy : copies) {
            if (!copy.get(Copy.DONE).asBoolean(false)
                    && catalog.indices().stream().anyMatch(index -> index.name().equals(copy.name()))) {
                throw new MigrationFailure(
                        "the copy of [" + copy.name() + "] is not complete: run diagon migrate copy again");
            }
        }
        if (!copies.isEmpty()
                && copies.stream()
                        .map(copy -> copy.start().orElseThrow().cluster())
                        .noneMatch(cluster -> cluster.isEmpty() || cluster.equals(all.cluster()))) {
            throw new MigrationFailure("the copy came from another cluster than [" + old + "]");
        }
    }

    /** A new index begins before its first operation. */
    private Finding follow(OldIndex index) {
        if (report.blocks(Kind.INDEX, index.name())) {
            return Finding.accepted(Kind.INDEX, index.name(), List.of());
        }
        TargetIndex copy = target.index(index.name());
        if (copy.isIntact()) {
            TargetIndex.Start start = copy.start().orElseThrow();
            if (start.identity().equals(index.identity())) {
                return copy.follow(index);
            }
            if (!start.cluster().equals(catalog.cluster()) || copy.isOfEarlierCopy()) {
                return Finding.blocks(Kind.INDEX, index.name(), "Diagon has a copy of another index with this name");
            }
            delete(copy, "has created it again. The new index is copied next");
        }
        writable.remove(index.name());
        Finding finding = copy.begin(
                catalog.cluster(), index, "live", Collections.nCopies(index.shards(), new ShardPosition(-1, -1, 0)));
        if (!finding.isBlocking()) {
            copy.put(Copy.DONE, true);
        }
        return finding;
    }

    private void delete(TargetIndex copy, String reason) {
        if (copy.isIntact()) {
            copy.suspend(TargetIndex.FOR_WRITES);
            new Installer(target.diagon())
                    .deleteIndex(copy.name(), copy.start().orElseThrow().dataStream());
            System.out.println("Deleted [" + copy.name() + "], because the old cluster " + reason + ".");
        }
        copy.forget();
    }
}
