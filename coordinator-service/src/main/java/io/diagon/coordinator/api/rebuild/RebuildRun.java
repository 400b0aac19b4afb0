package io.diagon.coordinator.api.rebuild;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.cluster.Replacements;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.changes.CountShardsResponse;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Rebuild;
import io.diagon.protocol.lifecycle.RebuildProgress;
import io.diagon.protocol.lifecycle.RebuildReport;
import io.diagon.protocol.lifecycle.Split;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to finish a rebuild. It ends at the first failure, and the next run continues from the stored progress.
 * The masters give each run a number, with which they and the data nodes refuse the late work of an earlier one. One
 * thread uses it, once.
 */
final class RebuildRun {
    private static final Logger LOG = LoggerFactory.getLogger(RebuildRun.class);
    private static final Duration MASTER_TIMEOUT = Duration.ofSeconds(30);

    /** A killed coordinator loses the work of this time. Each save is an entry of the Raft log. */
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration PAUSE_OF_REJECTION = Duration.ofMillis(20);
    private static final int SAMPLE_SIZE = 10_000;
    private static final Duration SAMPLE_TIME = Duration.ofSeconds(20);

    private final IndexCopy.Services services;
    private final RebuildReport own;
    private final IndexCopy copy;
    private RebuildProgress saved;
    private long savedNanos = System.nanoTime();

    /** @param storeBytes of the target's primaries */
    record Sample(IndexMetadata target, RebuildProgress progress, long storeBytes) {}

    /** Fails with {@code VERSION_CONFLICT} if another run has begun since this version of the source. */
    RebuildRun(IndexCopy.Services services, IndexMetadata source) {
        Rebuild before = source.getSplit().getRebuild();
        this.services = services;
        send(services.commands(), report(source).setRun(before.getRun()).setBeginRun(true));
        this.own = report(source).setRun(before.getRun() + 1).build();
        // The earlier run may have stored more until now.
        Rebuild rebuild = current().orElseThrow(() -> new SearchException(ErrorCode.VERSION_CONFLICT, "run is over"));
        this.saved = rebuild.getProgress();
        this.copy = new IndexCopy(services, source.getUuid(), rebuild, this::save);
    }

    static RebuildReport.Builder report(IndexMetadata source) {
        return RebuildReport.newBuilder()
                .setSourceUuid(source.getUuid())
                .setTargetUuid(source.getSplit().getPartnerUuid());
    }

    static void send(IndexCommands commands, RebuildReport.Builder report) {
        commands.execute(ClusterCommand.newBuilder().setReportRebuild(report), MASTER_TIMEOUT);
    }

    private void send(RebuildReport.Builder report) {
        send(services.commands(), report);
    }

    /** Empty when this run is over. */
    private Optional<Rebuild> current() {
        return services.commands()
                .state()
                .indexByUuid(own.getSourceUuid())
                .filter(source -> source.getSplit().getPartnerUuid().equals(own.getTargetUuid()))
                .flatMap(Replacements::runningRebuild)
                .filter(rebuild -> rebuild.getRun() == own.getRun());
    }

    private void save() {
        save(copy.progress().toBuilder().clearLastError().build());
    }

    private void save(RebuildProgress progress) {
        if (!progress.equals(saved)) {
            send(own.toBuilder().setProgress(progress));
            saved = progress;
        }
        savedNanos = System.nanoTime();
    }

    /** Copies the first documents. A node may hear of the rebuild a moment later, so it repeats such failures. */
    Sample sample() {
        long start = System.nanoTime();
        while (true) {
            boolean isLate = System.nanoTime() - start > SAMPLE_TIME.toNanos();
            try {
                copy.begin();
                copy.advance(SAMPLE_SIZE);
                RebuildProgress progress = copy.progress();
                if (isLate || progress.getIsCaughtUp() || progress.getCopiedDocuments() >= SAMPLE_SIZE) {
                    long bytes = count(copy.target()).stream()
                            .mapToLong(CountShardsResponse.Count::getStoreBytes)
                            .sum();
                    return new Sample(copy.target(), progress, bytes);
                }
            } catch (SearchException failure) {
                if (isLate || !failure.code().retryable()) {
                    throw failure;
                }
                Uninterruptibles.sleepUninterruptibly(PAUSE.dividedBy(10));
            }
        }
    }

    /** Returns after the switch, or when this run cannot go on. */
    void finish() {
        try {
            copy.begin();
            follow();
        } catch (SearchException failure) {
            if (current().isEmpty()) {
                return;
            }
            String reason = Ascii.truncate(failure.toFailure().getReason(), 1000, "...");
            LOG.warn("rebuild of [{}] is interrupted: {}", copy.source().getName(), reason);
            if (failure.code() == ErrorCode.CURSOR_EXPIRED) {
                send(own.toBuilder().setFailure("the log has outgrown [index.history.max_size] or its disk"));
            } else if (failure.code() == ErrorCode.DISK_FULL || failure.code() == ErrorCode.CLUSTER_BLOCK) {
                send(own.toBuilder().setFailure(reason));
            } else if (isInHandoff()) {
                send(own.toBuilder().setBeginRun(true)); // writes are waiting
            } else {
                save(copy.progress().toBuilder().setLastError(reason).build());
            }
        }
    }

    private void follow() {
        long retryNanos = System.nanoTime();
        long handoffNanos = retryNanos;
        for (Rebuild rebuild; (rebuild = current().orElse(null)) != null && !hasTooManyRejections(); ) {
            double perSecond = rebuild.getRequestsPerSecond();
            long start = System.nanoTime();
            int changes = copy.advance(perSecond > 0 ? (int) Math.ceil(perSecond) : Integer.MAX_VALUE);
            if (hasTooManyRejections()) {
                return;
            }
            RebuildProgress progress = copy.progress();
            long sinceSave = System.nanoTime() - savedNanos;
            if (sinceSave > SAVE_INTERVAL.toNanos() || (progress.getIsCaughtUp() && !saved.getIsCaughtUp())) {
                save();
            }
            if (!progress.getIsCaughtUp()) {
                throttle(perSecond, start + (perSecond > 0 ? (long) (1e9 * changes / perSecond) : 0));
                continue;
            }
            if (copy.rejections() > 0 && start - retryNanos >= 0) {
                copy.retryRejected();
                retryNanos = System.nanoTime()
                        + PAUSE.plus(PAUSE_OF_REJECTION.multipliedBy(copy.rejections()))
                                .toNanos();
            } else if (copy.rejections() == 0 && !rebuild.getIsManual() && start - handoffNanos >= 0) {
                handOff();
                handoffNanos = System.nanoTime() + PAUSE.toNanos();
            } else if (services.feed().await(services.commands().state(), copy.positions(), PAUSE.dividedBy(4))) {
                Uninterruptibles.sleepUninterruptibly(PAUSE.dividedBy(20)); // larger batches cost less
            }
        }
    }

    /** A new rate and a cancellation end the wait. */
    private void throttle(double perSecond, long untilNanos) {
        long nanos = untilNanos - System.nanoTime();
        if (nanos > 0) {
            services.commands()
                    .await(
                            _ -> current()
                                    .filter(now -> now.getRequestsPerSecond() == perSecond)
                                    .isEmpty(),
                            Duration.ofNanos(nanos));
        }
    }

    private boolean hasTooManyRejections() {
        boolean hasTooMany = copy.rejections() > IndexCopy.MAX_REJECTIONS;
        if (hasTooMany) {
            save();
            send(own.toBuilder().setFailure("more than [" + IndexCopy.MAX_REJECTIONS + "] documents do not fit"));
        }
        return hasTooMany;
    }

    private boolean isInHandoff() {
        return copy.source().getSplit().getPhase() == Split.Phase.HANDOFF;
    }

    /** Writes wait from the begin of the handoff to its end. So the refreshes before it leave them little to do. */
    private void handOff() {
        count(copy.source());
        count(copy.target());
        copy.advance(Integer.MAX_VALUE);
        if (!copy.progress().getIsCaughtUp() || copy.rejections() > 0) {
            return;
        }
        send(own.toBuilder().setBeginHandoff(true));
        if (current().isEmpty() || !isInHandoff()) {
            return;
        }
        List<CountShardsResponse.Count> ofSource = count(copy.source());
        List<ShardPosition> ends = Lists.transform(ofSource, CountShardsResponse.Count::getEnd);
        while (!Lists.transform(copy.progress().getPositionsList(), ShardPosition::getNextSeqNo)
                .equals(Lists.transform(ends, ShardPosition::getNextSeqNo))) {
            if (current().isEmpty()) {
                return;
            }
            copy.advance(Integer.MAX_VALUE);
        }
        if (copy.rejections() > 0) {
            send(own.toBuilder().setBeginRun(true));
            return;
        }
        List<CountShardsResponse.Count> ofTarget = count(copy.target());
        if (documents(ofSource) != documents(ofTarget)) {
            send(own.toBuilder()
                    .setFailure("the new index has [" + documents(ofTarget) + "] documents, and the old one ["
                            + documents(ofSource) + "]"));
            return;
        }
        send(own.toBuilder()
                .setSwitch(RebuildReport.Switch.newBuilder()
                        .addAllSourceEnds(ends)
                        .addAllTargetStarts(Lists.transform(ofTarget, CountShardsResponse.Count::getEnd))));
    }

    private List<CountShardsResponse.Count> count(IndexMetadata index) {
        return services.feed().count(services.commands().state(), index);
    }

    private static long documents(List<CountShardsResponse.Count> shards) {
        return shards.stream()
                .mapToLong(CountShardsResponse.Count::getDocuments)
                .sum();
    }
}
