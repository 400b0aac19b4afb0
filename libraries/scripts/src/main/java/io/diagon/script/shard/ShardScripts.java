package io.diagon.script.shard;

import com.google.protobuf.ByteString;
import io.diagon.block.DocumentBlock;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.script.ScriptField;
import io.diagon.protocol.script.ScriptValues;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.ScriptColumn;
import io.diagon.protocol.worker.ScriptReply;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.wasm.WasmCall;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The scripts and WASM functions of one request on one shard. Limits the memory that they keep together.
 */
public final class ShardScripts {
    private sealed interface Opened {}

    private record OfScript(ScriptField field, DocumentScript script) implements Opened {}

    private record OfMetric(DocumentScript map, MetricStates states) implements Opened {}

    private record OfFunction(Script script, WasmCall call) implements Opened {}

    /** Asking for the allocated bytes takes longer than a short run. */
    private static final int SHORT_RUNS_PER_CHECK = 16;

    /** The heap of an open script, without its code and parameters. */
    private static final int OPEN_BYTES = 3 << 10;
    /** Scripts that keep less together can not fill the heap. */
    private static final int SMALL_BYTES = 1 << 20;

    private final Scripts scripts;
    private final int salt;
    private final List<Opened> opened = new ArrayList<>();
    private final Set<String> sources = new HashSet<>();
    private double[] numbers = {};
    private long paramsBytes;
    private boolean hasState;
    /** Measuring states is slow. It is repeated when this thread has allocated so many bytes. */
    private long nextMeasurement = Sandbox.allocatedBytes() + Sandbox.MAX_BYTES / 2;

    public ShardScripts(Scripts scripts, ShardId shard) {
        this.scripts = scripts;
        this.salt = shard.getIndexName().hashCode() << 10 | shard.getNumber(); // as in OpenSearch
    }

    /**
     * Runs one operation. Fails with SCRIPT or ILLEGAL_ARGUMENT.
     *
     * @param columns see {@link DocumentBlock}
     */
    public ScriptReply answer(ScriptCall call, BiFunction<String, Integer, ScriptColumn> columns) {
        ScriptReply.Builder reply = ScriptReply.newBuilder();
        int handle = call.getHandle();
        if (call.hasOpen()) {
            open(call.getOpen());
            reply.getOpenedBuilder().setHandle(opened.size() - 1).setNeedsScores(needsScores(opened.getLast()));
        } else if (call.hasCombineBucket()) {
            ByteString state = ((OfMetric) opened.get(handle)).states.combine(call.getCombineBucket());
            reply.setResult(ScriptValues.newBuilder().addTexts(state).build().toByteString());
        } else {
            DocumentBlock block = new DocumentBlock(call.getRun(), columns);
            reply.setResult(call.getRun().getWantsNumbers() ? numbers(handle, block) : values(handle, block));
        }
        return reply.build();
    }

    /** Whether the scripts may keep much memory from one block to the next. A percolator opens any number of them. */
    public boolean hasState() {
        return hasState || paramsBytes + (long) opened.size() * OPEN_BYTES > SMALL_BYTES;
    }

    private void open(ScriptCall.Open open) {
        ScriptField field = open.getField();
        Script script = field.getScript();
        keep((long) (script.getSerializedSize() - script.getParams().size()) * JsonMaps.HEAP_BYTES);
        String source = script.getSource();
        if (sources.add(source)) {
            keep(Scripts.weightOf(source)); // the cache cannot unload a class that is in use
        }
        Map<String, @Nullable Object> params = Scripts.params(script, (bytes, _) -> keep(bytes));
        if (script.hasUdf()) {
            opened.add(new OfFunction(script, new WasmCall(scripts.function(open.getFunction()), params)));
        } else if (script.getContext() == Script.Context.AGGS_MAP) {
            opened.add(
                    new OfMetric(new DocumentScript(scripts, script, params, salt), new MetricStates(scripts, script)));
        } else {
            opened.add(new OfScript(field, new DocumentScript(scripts, script, params, salt)));
        }
        hasState |= !(opened.getLast() instanceof OfScript);
        checkMemory();
    }

    private void keep(long bytes) {
        paramsBytes += bytes;
        Sandbox.checkKept(paramsBytes);
    }

    private static boolean needsScores(Opened script) {
        return switch (script) {
            case OfScript one -> one.script.needsScores();
            case OfMetric metric -> metric.map.needsScores();
            case OfFunction _ -> false;
        };
    }

    private ByteString numbers(int handle, DocumentBlock block) {
        numbers = numbers.length < block.size() ? new double[block.size()] : numbers;
        numbers(handle, block, numbers);
        return ResultValues.ofNumbers(numbers, block.size());
    }

    private void numbers(int handle, DocumentBlock block, double[] results) {
        if (opened.get(handle) instanceof OfFunction function) {
            function.call.evaluate(block, results);
            checkMemory();
        } else {
            DocumentScript script = ((OfScript) opened.get(handle)).script;
            script.forEach(block, i -> results[i] = ResultValues.number(script.run()));
        }
    }

    /** The values of a score script without a name are the texts that it passes to {@code explanation.set}. */
    private ByteString values(int handle, DocumentBlock block) {
        return switch (opened.get(handle)) {
            case OfScript(ScriptField field, DocumentScript script)
            when field.getScript().getContext() == Script.Context.SCORE
                    && field.getName().isEmpty() -> {
                ResultValues texts = new ResultValues(
                        Script.newBuilder()
                                .setValueType(ValueFormat.Kind.STRING)
                                .build(),
                        block.size());
                script.forEach(block, _ -> texts.add(script.explain()));
                yield texts.build();
            }
            case OfScript(ScriptField field, DocumentScript script) -> {
                ResultValues values = new ResultValues(field.getScript(), block.size());
                if (field.getIgnoreFailure()) {
                    script.forEach(block, _ -> values.add(runOrSkip(script)));
                } else {
                    script.addResults(block, values);
                }
                yield values.build();
            }
            case OfMetric(DocumentScript map, MetricStates states) -> {
                map.forEach(block, i -> {
                    int buckets = states.size();
                    int checkpoints = Sandbox.checkpoints();
                    map.variables.state = states.of(block.bucket(i));
                    var _ = map.run();
                    if (i % SHORT_RUNS_PER_CHECK == 0
                            || Sandbox.checkpoints() != checkpoints
                            || states.size() != buckets) {
                        checkMemory();
                    }
                });
                yield ByteString.EMPTY;
            }
            case OfFunction(Script script, WasmCall call) -> {
                double[] results = new double[block.size()];
                numbers(handle, block, results);
                ResultValues values = new ResultValues(script, block.size());
                for (double result : results) {
                    values.add(Objects.requireNonNullElse(call.typed(result), List.of()));
                }
                yield values.build();
            }
        };
    }

    private static @Nullable Object runOrSkip(DocumentScript script) {
        try {
            return script.run();
        } catch (SearchException ignored) {
            Sandbox.checkDeadline();
            return List.of();
        }
    }

    private void checkMemory() {
        if (Sandbox.allocatedBytes() < nextMeasurement) {
            return;
        }
        long bytes = paramsBytes;
        for (Opened one : opened) {
            bytes += switch (one) {
                case OfScript _ -> 0;
                case OfMetric metric -> metric.states.bytes();
                case OfFunction function -> function.call.memoryBytes();
            };
        }
        Sandbox.checkKept(bytes);
        nextMeasurement = Sandbox.allocatedBytes() + Sandbox.MAX_BYTES / 2;
    }
}
