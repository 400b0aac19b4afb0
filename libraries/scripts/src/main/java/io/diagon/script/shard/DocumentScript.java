package io.diagon.script.shard;

import com.google.protobuf.ByteString;
import io.diagon.block.BlockColumn;
import io.diagon.block.DocumentBlock;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.CompiledScript;
import io.diagon.script.runtime.DocumentLookup;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.PlainValues;
import io.diagon.script.runtime.Variables;
import io.diagon.script.sandbox.Sandbox;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.lucene.search.Explanation;
import org.jspecify.annotations.Nullable;
import org.opensearch.script.ScoreScript.ExplanationHolder;

/** An inline script that runs for each document of a block. */
final class DocumentScript {
    static final Set<Script.Context> WITH_ARGUMENTS =
            EnumSet.of(Script.Context.SIMILARITY, Script.Context.SCRIPT_HEURISTIC, Script.Context.INTERVAL);

    private static final int LARGE_BLOCK = 1000;

    final Variables variables = new Variables();

    private final Script script;
    private final CompiledScript compiled;
    private final DocumentLookup doc = new DocumentLookup();
    private final Supplier<@Nullable Object> instance;
    private final boolean hasField;
    private @Nullable EqualInputs equalInputs;

    DocumentScript(Scripts scripts, Script script, Map<String, @Nullable Object> params, int salt) {
        this.script = script;
        this.compiled = scripts.compile(script);
        variables.doc = doc;
        variables.params = doc.params(params);
        if (script.getContext() == Script.Context.AGGS || script.getContext() == Script.Context.STRING_SORT) {
            equalInputs = EqualInputs.of(script);
        }
        variables.salt = salt;
        this.hasField = !script.getField().isEmpty();
        this.instance = compiled.bind(variables);
    }

    boolean needsScores() {
        return compiled.needsScores();
    }

    /** Adds the result of each document. Stops looking for equal inputs after a large block with few of them. */
    void addResults(DocumentBlock block, ResultValues values) {
        int[] equal = equalInputs == null ? null : equalInputs.find(block);
        forEach(block, i -> {
            if (equal == null || !values.tryRepeat(equal[i])) {
                values.add(run());
            }
        });
        if (equal == null || (block.size() >= LARGE_BLOCK && values.repeated() < block.size() / 4)) {
            equalInputs = null;
        }
    }

    /** Calls the action with each document as the current one. */
    void forEach(DocumentBlock block, IntConsumer action) {
        boolean needsScores = needsScores();
        BlockColumn arguments = WITH_ARGUMENTS.contains(script.getContext()) ? block.column("..arguments") : null;
        doc.setBlock(block);
        try {
            for (int i = 0; i < block.size(); i++) {
                doc.setDocument(i);
                variables.score = needsScores ? block.score(i) : 0;
                if (arguments != null) {
                    variables.values = IntStream.range(arguments.first(i), arguments.first(i + 1))
                            .mapToDouble(arguments::asDouble)
                            .toArray();
                }
                action.accept(i);
            }
        } finally {
            doc.setBlock(null);
        }
    }

    /** Runs the script for the current document. With a field, it runs for each value and may return many. */
    @Nullable
    Object run() {
        return hasField ? runForField() : instance.get();
    }

    private Object runForField() {
        if (script.getContext() == Script.Context.DERIVED_FIELD) {
            return atPath((List<?>) Objects.requireNonNull(instance.get()));
        }
        List<?> values = doc.containsKey(script.getField()) ? doc.get(script.getField()) : List.of();
        if (values.size() == 1) {
            Object result = runForValue(values.getFirst());
            return result instanceof Number || result instanceof String ? result : Collections.singleton(result);
        }
        List<@Nullable Object> results = new ArrayList<>();
        long bytes = 0;
        for (Object value : values) {
            results.add(runForValue(value));
            bytes += PlainValues.checkSize(results.getLast());
            Sandbox.checkKept(bytes);
        }
        return results;
    }

    private @Nullable Object runForValue(Object value) {
        variables.value = value instanceof String ? value : (Object) ResultValues.number(value);
        return instance.get();
    }

    /** Runs a score script for the current document. Returns the text that it has set as its explanation, if any. */
    @Nullable
    String explain() {
        ExplanationHolder holder = new ExplanationHolder();
        variables.explanation = holder;
        var _ = run();
        variables.explanation = null;
        Explanation explanation = holder.get(0, null);
        return explanation == null ? null : explanation.getDescription();
    }

    /**
     * Returns the values that JSON objects have at the path of a derived field. An object without the path has null.
     */
    private List<@Nullable Object> atPath(List<?> objects) {
        List<@Nullable Object> values = new ArrayList<>();
        Sandbox.expect(PlainValues.checkSize(objects) * JsonMaps.HEAP_BYTES);
        for (Object json : objects) {
            if (json == null) {
                continue;
            }
            Object value = JsonMaps.readObject(ByteString.copyFromUtf8(json.toString()), Sandbox.account());
            for (String name : script.getField().split("\\.", -1)) {
                value = value instanceof Map<?, ?> object ? object.get(name) : null;
            }
            values.addAll(value instanceof List<?> many ? many : Collections.singleton(value));
        }
        return values;
    }
}
