package io.diagon.script.shard;

import io.diagon.block.DocumentBlock;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.CompiledScript;
import io.diagon.script.runtime.PlainValues;
import io.diagon.script.runtime.Variables;
import io.diagon.script.sandbox.Sandbox;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A script that runs for each document of a block. */
final class DocumentScript {
    final Variables variables = new Variables();

    private final Script script;
    private final CompiledScript compiled;
    private final DocumentLookup doc = new DocumentLookup();
    private final Supplier<@Nullable Object> instance;

    DocumentScript(Scripts scripts, Script script, int salt) {
        this.script = script;
        this.compiled = scripts.compile(script);
        variables.doc = doc;
        variables.params = doc.params(Scripts.params(script));
        variables.salt = salt;
        this.instance = compiled.bind(variables);
    }

    boolean needsScores() {
        return compiled.needsScores();
    }

    /** Calls the action with each document as the current one. */
    void forEach(DocumentBlock block, IntConsumer action) {
        boolean needsScores = needsScores();
        doc.setBlock(block);
        try {
            for (int i = 0; i < block.size(); i++) {
                doc.setDocument(i);
                variables.score = needsScores ? block.score(i) : 0;
                action.accept(i);
            }
        } finally {
            doc.setBlock(null);
        }
    }

    /** Runs the script for the current document. With a field, it runs for each value and returns a list. */
    @Nullable
    Object run() {
        if (script.getField().isEmpty()) {
            return instance.get();
        }
        List<@Nullable Object> results = new ArrayList<>();
        long bytes = 0;
        for (Object value : doc.containsKey(script.getField()) ? doc.get(script.getField()) : List.of()) {
            variables.value = value instanceof String ? value : (Object) ResultValues.number(value);
            results.add(instance.get());
            bytes += PlainValues.checkSize(results.getLast());
            Sandbox.checkKept(bytes);
        }
        return results;
    }
}
