package io.diagon.coordinator.api.alerting;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.script.Script;
import io.diagon.script.ScriptThreads;
import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The input and the conditions of a monitor in one period. One thread uses it. */
final class Evaluation {
    static final int MAX_ALERTS = 10_000;
    /** Above this, alerts keep only the keys of their buckets. So the state of a monitor stays below its limit. */
    private static final int MAX_CONTENT_BYTES = 1 << 20;

    private final Monitor monitor;
    private final MonitorInput.Reading reading;
    private final ScriptThreads threads;
    private final Map<String, @Nullable Object> result;
    private final List<Findings> findings;
    private int alerts;
    private long contentBytes;

    /**
     * A part of the result that meets a condition.
     *
     * @param key empty unless it is a bucket or a finding
     * @param content the JSON of {@code agg_alert_content}, or {@link Alert#getDocument}
     */
    record Match(String key, ByteString content) {}

    /**
     * @param context further members of {@code ctx} for the templates
     * @param failure empty if the condition was evaluated
     */
    record Outcome(List<Match> matches, Map<String, @Nullable Object> context, String failure) {
        static Outcome failed(String reason) {
            return new Outcome(List.of(), Map.of(), reason);
        }

        static Outcome of(boolean holds, Map<String, @Nullable Object> context) {
            return new Outcome(holds ? List.of(new Match("", ByteString.EMPTY)) : List.of(), context, "");
        }
    }

    /**
     * @param result see {@link #results}. That of a workflow tells for each delegate whether it has triggered
     * @param findings of a document monitor, or of such delegates
     */
    Evaluation(
            Monitor monitor,
            MonitorInput.Reading reading,
            ScriptThreads threads,
            Map<String, @Nullable Object> result,
            List<Findings> findings) {
        this.monitor = monitor;
        this.reading = reading;
        this.threads = threads;
        this.result = result;
        this.findings = findings;
    }

    List<Findings> findings() {
        return findings;
    }

    /** {@code ctx.results}. Scripts may change it, and templates then see that, as in OpenSearch. */
    List<Map<String, @Nullable Object>> results() {
        return new ArrayList<>(monitor.input() instanceof MonitorInput.Ppl ? List.of() : List.of(result));
    }

    /** The members of {@code ctx} that only PPL has. */
    Map<String, @Nullable Object> rows() {
        return monitor.input() instanceof MonitorInput.Ppl ? rowsOf(result) : Map.of();
    }

    private static Map<String, @Nullable Object> rowsOf(Map<String, @Nullable Object> ofPpl) {
        return Map.of(
                "ppl_query_results",
                Objects.requireNonNull(ofPpl.get("rows")),
                "ppl_num_results",
                Objects.requireNonNull(ofPpl.get("total")));
    }

    /** A mistake of the trigger fails only the trigger. A failure that may pass is thrown. */
    Outcome of(Trigger trigger, Map<String, @Nullable Object> ctx) {
        try {
            return switch (trigger.condition()) {
                case Trigger.OnResult(Script script) ->
                    Outcome.of(
                            threads.call(scripts ->
                                    Objects.equals(true, scripts.run(script, arguments -> arguments.ctx = ctx))),
                            Map.of());
                case Trigger.OnRowCount count -> Outcome.of(count.holds(count(result)), rows());
                case Trigger.OnRows(String where) -> {
                    String query = ((MonitorInput.Ppl) monitor.input()).query() + " | " + where;
                    Map<String, @Nullable Object> own = new MonitorInput.Ppl(query).read(reading);
                    yield Outcome.of(count(own) > 0, rowsOf(own));
                }
                case Trigger.OnQueries(TermExpression expression) ->
                    new Outcome(threads.call(scripts -> findings.getFirst().select(expression, scripts)), Map.of(), "");
                case Trigger.OnMonitors(TermExpression expression) ->
                    Outcome.of(
                            threads.call(scripts ->
                                    expression.holds(term -> Objects.equals(true, result.get(term.value())), scripts)),
                            Map.of());
                case BucketCondition buckets -> new Outcome(select(buckets), Map.of(), "");
            };
        } catch (SearchException failure) {
            RequestScope.current().checkCancelled();
            if (failure.code().retryable()) {
                throw failure;
            }
            return Outcome.failed(Monitor.reasonOf(failure));
        }
    }

    private static int count(Map<String, @Nullable Object> ofPpl) {
        return (Integer) Objects.requireNonNull(ofPpl.get("total"));
    }

    private List<Match> select(BucketCondition condition) {
        MonitorInput.Search input = (MonitorInput.Search) monitor.input();
        Json search = input.bodyOf(reading.period());
        List<Match> matches = new ArrayList<>();
        for (Map<String, @Nullable Object> page = result; page != null; ) {
            List<Map<String, @Nullable Object>> buckets = condition.buckets(page);
            threads.call(scripts -> buckets.stream()
                            .filter(bucket -> condition.selects(bucket, scripts))
                            .toList())
                    .forEach(bucket -> matches.add(match(condition, bucket)));
            if (alerts + matches.size() > MAX_ALERTS || contentBytes > 3L * MAX_CONTENT_BYTES) {
                contentBytes = MAX_CONTENT_BYTES;
                throw SearchException.invalid(
                        "the monitor has more than [" + MAX_ALERTS + "] alerts, or their keys are too long");
            }
            page = condition
                    .nextPage(search, page)
                    .map(next -> input.search(reading, next, false))
                    .orElse(null);
        }
        alerts += matches.size();
        return matches;
    }

    private Match match(BucketCondition condition, Map<String, @Nullable Object> bucket) {
        Map<String, Object> content = new LinkedHashMap<>();
        content.put("parent_bucket_path", String.join(">", condition.parent()));
        content.put("bucket_keys", BucketCondition.keysOf(bucket));
        ByteString keys = JsonMaps.write(content);
        content.put("bucket", bucket);
        ByteString whole = contentBytes < MAX_CONTENT_BYTES ? JsonMaps.write(content) : keys;
        ByteString kept = contentBytes + whole.size() < MAX_CONTENT_BYTES ? whole : keys;
        contentBytes += kept.size();
        return new Match(
                Hashing.murmur3_128()
                        .hashBytes(JsonMaps.write(bucket.get("key")).toByteArray())
                        .toString(),
                kept);
    }
}
