package io.diagon.datanode.storage.quarantine;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.ShardCrashes;
import io.diagon.protocol.shard.UncleanShutdown;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks at startup whether the previous process died in a call into the engine, logs the calls that were under way,
 * and quarantines a shard with which the engine crashed twice.
 */
public final class CrashLoopDetector {
    private static final Logger LOG = LoggerFactory.getLogger(CrashLoopDetector.class);
    private static final int CRASHES_TO_QUARANTINE = 2;
    private static final int MAX_CALLS = 20;
    private static final Pattern CURRENT_THREAD = Pattern.compile("^Current thread \\(.*?\\):\\s+\\w+ \"([^\"]*)\".*");
    /** The crash report names the thread near its beginning. */
    private static final int REPORT_LINES = 200;
    /** How far the times of files may lag behind the clock. */
    private static final int FILE_CLOCK_MILLIS = 100;

    private final ShardStore store;
    private int crashes;
    private @Nullable UncleanShutdown uncleanShutdown;

    public CrashLoopDetector(ShardStore store) {
        this.store = store;
    }

    /** Evaluates the journal of the previous process, and creates the journal of this one. */
    public CallJournal inspect(Path journal) throws IOException {
        if (Files.exists(journal)) {
            Optional<CallJournal.PreviousProcess> previous = CallJournal.read(journal);
            if (previous.isPresent()) {
                inspect(previous.get());
            }
        }
        return CallJournal.begin(journal, crashReport());
    }

    private void inspect(CallJournal.PreviousProcess previous) throws IOException {
        Path report = previous.crashReport();
        if (Files.isRegularFile(report)
                && Files.getLastModifiedTime(report).toMillis() >= previous.startMillis() - FILE_CLOCK_MILLIS) {
            LOG.error("the previous process crashed [{}]", report);
            List<CallJournal.Call> suspects = suspects(previous.calls(), crashedThread(report));
            remember(suspects, report.toString());
            Map<ShardKey, CallJournal.Call> byShard = new LinkedHashMap<>();
            suspects.forEach(call -> byShard.put(call.shard(), call));
            byShard.forEach((shard, call) -> crashed(shard, call, report));
        } else if (!previous.shutDown() && !previous.calls().isEmpty()) {
            // The process was killed, ran out of memory, lost power, or crashed without a report. That is no evidence
            // against a shard.
            LOG.warn("the previous process ended without a shutdown and without a crash report");
            remember(previous.calls(), "");
        }
    }

    /** @param report path of the crash report; empty: none */
    private void remember(List<CallJournal.Call> calls, String report) {
        UncleanShutdown.Builder shutdown = UncleanShutdown.newBuilder()
                .setFoundMillis(System.currentTimeMillis())
                .setCrashReport(report);
        for (CallJournal.Call call : calls.subList(0, Math.min(calls.size(), MAX_CALLS))) {
            LOG.warn("engine call that was under way [{}] [{}]: {}", call.shard(), call.phase(), call.request());
            shutdown.addCallsBuilder()
                    .setShard(ShardId.newBuilder()
                            .setIndexUuid(call.shard().indexUuid())
                            .setNumber(call.shard().number()))
                    .setPhase(call.phase().name())
                    .setRequest(call.request());
        }
        uncleanShutdown = shutdown.build();
    }

    /**
     * Returns the calls of the crashed thread. For a virtual thread the report names the carrier: then all calls of
     * virtual threads are suspects. Without a thread name all calls are.
     */
    static List<CallJournal.Call> suspects(List<CallJournal.Call> calls, Optional<String> thread) {
        boolean known = thread.isPresent()
                && calls.stream().anyMatch(call -> call.thread().equals(thread.get()));
        return calls.stream()
                .filter(call -> thread.isEmpty() || call.thread().equals(known ? thread.get() : ""))
                .toList();
    }

    /** The number of shards in use when the engine crashed the previous process. */
    public int crashes() {
        return crashes;
    }

    /** What the previous process was doing when it died; empty: it was shut down, or the engine was idle. */
    public Optional<UncleanShutdown> uncleanShutdown() {
        return Optional.ofNullable(uncleanShutdown);
    }

    private void crashed(ShardKey shard, CallJournal.Call call, Path report) {
        crashes++;
        ShardCrashes known = store.crashes(shard).toBuilder()
                .addCrashes(ShardCrashes.Crash.newBuilder()
                        .setMillis(System.currentTimeMillis())
                        .setPhase(call.phase().name())
                        .setReport(report.toString())
                        .setRequest(call.phase().readsOnly() ? call.request() : ""))
                .build();
        int reasons = reasons(known);
        LOG.error("engine crashed the process [{}] [{}], times [{}]", shard, call.phase(), known.getCrashesCount());
        if (reasons >= CRASHES_TO_QUARANTINE) {
            store.quarantine(
                    shard,
                    "the engine crashed the process [" + known.getCrashesCount() + "] times with this shard, last in ["
                            + call.phase() + "], report [" + report + "]");
        } else {
            store.crashes(shard, known);
        }
    }

    /**
     * Counts the crashes that speak against the shard. Searches of the same shape count once, because the search may be
     * the cause.
     */
    private static int reasons(ShardCrashes crashes) {
        Set<String> searches = new HashSet<>();
        int reasons = 0;
        for (ShardCrashes.Crash crash : crashes.getCrashesList()) {
            if (crash.getRequest().isEmpty() || searches.add(crash.getRequest())) {
                reasons++;
            }
        }
        return reasons;
    }

    /** Where the virtual machine writes a report if native code crashes this process. */
    private static Path crashReport() {
        HotSpotDiagnosticMXBean machine = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String option = machine == null ? "" : machine.getVMOption("ErrorFile").getValue();
        String name = option == null || option.isEmpty() ? "hs_err_pid%p.log" : option;
        return Path.of(name.replace("%p", Long.toString(ProcessHandle.current().pid())))
                .toAbsolutePath();
    }

    /** The name of the thread that crashed; empty: the report does not tell. */
    private static Optional<String> crashedThread(Path report) throws IOException {
        try (BufferedReader reader = Files.newBufferedReader(report, StandardCharsets.ISO_8859_1)) {
            for (int i = 0; i < REPORT_LINES; i++) {
                String line = reader.readLine();
                if (line == null) {
                    break;
                }
                Matcher matcher = CURRENT_THREAD.matcher(line);
                if (matcher.matches()) {
                    return Optional.of(matcher.group(1));
                }
            }
        }
        return Optional.empty();
    }
}
