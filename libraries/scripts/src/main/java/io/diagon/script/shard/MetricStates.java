package io.diagon.script.shard;

import com.google.protobuf.ByteString;
import io.diagon.error.SearchException;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.PlainValues;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.sandbox.ValueSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.opensearch.core.common.io.stream.OutputStreamStreamOutput;
import org.opensearch.core.common.io.stream.StreamInput;
import org.opensearch.core.common.io.stream.StreamOutput;

/** The states of one {@code scripted_metric} aggregation on a shard, by bucket. */
public final class MetricStates {
    /** A value takes about this many times its {@link ValueSize} in the heap. */
    private static final int HEAP_FACTOR = 2;

    private final Scripts scripts;
    private final Script script;
    private final Map<Integer, Map<String, @Nullable Object>> states = new HashMap<>();

    MetricStates(Scripts scripts, Script script) {
        this.scripts = scripts;
        this.script = script;
    }

    Map<String, @Nullable Object> of(int bucket) {
        Map<String, @Nullable Object> state = states.get(bucket);
        return state != null ? state : add(bucket);
    }

    private Map<String, @Nullable Object> add(int bucket) {
        Map<String, @Nullable Object> state = new HashMap<>();
        if (script.hasInit()) {
            var _ = scripts.run(script.getInit(), variables -> variables.state = state);
        }
        states.put(bucket, state);
        return state;
    }

    int size() {
        return states.size();
    }

    /** Fails if a state has an object whose size is unknown, such as a lambda. */
    long bytes() {
        long bytes = HEAP_FACTOR * PlainValues.checkSize(states);
        Sandbox.checkKept(bytes);
        var _ = PlainValues.of(states);
        return bytes;
    }

    /**
     * Runs the combine script. The result has OpenSearch's encoding, because JSON would lose the types of numbers, keys
     * and sets.
     */
    ByteString combine(int bucket) {
        Map<String, @Nullable Object> state = of(bucket);
        states.remove(bucket);
        Object result = scripts.runRaw(script.getCombine(), variables -> variables.state = state);
        ByteString.Output bytes = ByteString.newOutput();
        try (StreamOutput out = new OutputStreamStreamOutput(bytes)) {
            out.writeGenericValue(result);
        } catch (IOException | RuntimeException unknown) {
            throw SearchException.invalid(
                    "the result of [combine_script] can not be sent: " + unknown.getMessage(), unknown);
        }
        return bytes.toByteString();
    }

    /** Runs the reduce script over the results of the shards, and returns JSON. */
    public static ByteString reduce(Scripts scripts, Script script, List<ByteString> combined) {
        List<@Nullable Object> states = new ArrayList<>();
        for (ByteString state : combined) {
            try (StreamInput in = StreamInput.wrap(state.toByteArray())) {
                states.add(in.readGenericValue());
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
        }
        return JsonMaps.write(scripts.run(script.getReduce(), variables -> variables.states = states));
    }
}
