package io.diagon.script;

import static io.diagon.error.SearchException.invalid;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.TextWorkResult;
import io.diagon.script.painless.PainlessCompiler;
import io.diagon.script.runtime.CompiledScript;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.PlainValues;
import io.diagon.script.runtime.Variables;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.sandbox.SandboxThread;
import io.diagon.script.wasm.WasmFunction;
import io.diagon.settings.RequestSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Finds and compiles the scripts and functions of a node. Thread-safe. The callers are {@link SandboxThread}s. */
public final class Scripts {

    /** The weight of compiled code is an estimate of its bytes in the heap and in the metaspace. */
    private static final long CACHE_BYTES = 16 << 20;

    private static final int MIN_WEIGHT = 32 << 10;
    private static final int WEIGHT_PER_CHARACTER = 20;

    private record Source(Script.Context context, String lang, String text) {
        Source(Script inline) {
            this(inline.getContext(), inline.getLang(), inline.getSource());
        }
    }

    private final LongFunction<ClusterState> state;
    private final boolean checksSize;
    private final LongAdder compilationsOfWorker = new LongAdder();
    private final LongAdder evictionsOfWorker = new LongAdder();
    private final Cache<Source, CompiledScript> scripts = Caffeine.newBuilder()
            .maximumWeight(CACHE_BYTES)
            .<Source, CompiledScript>weigher((source, script) -> weightOf(source.text))
            .executor(Runnable::run)
            .recordStats()
            .build();
    private final Cache<StoredCode, WasmFunction> functions = Caffeine.newBuilder()
            .maximumWeight(2 * CACHE_BYTES)
            .<StoredCode, WasmFunction>weigher((code, function) -> MIN_WEIGHT + function.heapBytes())
            .executor(Runnable::run)
            .build();

    /** @param state returns the cluster state, after a limited wait for the given version */
    public Scripts(LongFunction<ClusterState> state) {
        this(state, true);
    }

    private Scripts(LongFunction<ClusterState> state, boolean checksSize) {
        this.state = state;
        this.checksSize = checksSize;
    }

    /** The bytes of a compiled script, by estimate. */
    public static int weightOf(String source) {
        return MIN_WEIGHT + source.length() * WEIGHT_PER_CHARACTER;
    }

    /** For a worker, which has no cluster state. It gets only {@link #resolved} scripts. */
    public static Scripts ofResolved() {
        return new Scripts(_ -> ClusterState.UNKNOWN, false);
    }

    /** Fails with RESOURCE_NOT_FOUND if the state lacks the stored script or function. */
    public static StoredCode stored(ClusterState state, Script script) {
        StoredCode code = script.hasUdf()
                ? state.code(StoredCode.Kind.UDF, script.getUdf())
                : state.code(StoredCode.Kind.SCRIPT, script.getId());
        if (code == null) {
            String missing = script.hasUdf() ? "function [" + script.getUdf() : "script [" + script.getId();
            throw new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "unable to find " + missing + "] in cluster state");
        }
        return code;
    }

    /** Makes other nodes use stored code that is at least as new as that of this state. */
    public static Script pinned(ClusterState state, Script script) {
        return script.hasSource()
                ? script
                : script.toBuilder()
                        .setStateVersion(stored(state, script).getStateVersion())
                        .build();
    }

    /** Replaces the id of a stored script by its source. */
    public static Script inlined(ClusterState state, Script script) {
        if (!script.hasId()) {
            return script;
        }
        Map<String, @Nullable Object> definition =
                JsonMaps.readObject(stored(state, script).getDefinition(), Sandbox.account());
        return script.toBuilder()
                .setLang(String.valueOf(definition.get("lang")))
                .setSource(String.valueOf(definition.get("source")))
                .build();
    }

    /** Returns a new map each time, because scripts may change it. */
    public static Map<String, @Nullable Object> params(Script script) {
        return params(script, Sandbox.account());
    }

    /** The same, for a caller that keeps the parameters of many scripts. */
    public static Map<String, @Nullable Object> params(Script script, MemoryAccount memory) {
        return script.getParams().isEmpty() ? new HashMap<>() : JsonMaps.readObject(script.getParams(), memory);
    }

    /** Resolves a stored script first. The result is cached by context, language and source. */
    public CompiledScript compile(Script script) {
        return scripts.get(new Source(resolved(script)), Scripts::compile);
    }

    /** Checks the size of an inline script, or inlines a stored one. */
    public Script resolved(Script script) {
        if (checksSize && !script.hasId()) {
            checkSize(script.getSource(), state.apply(0));
        }
        return script.hasId() ? inlined(state.apply(script.getStateVersion()), script) : script;
    }

    /** Adds all stored code that the scripts of a search need in a worker. */
    public ScriptCall.Open resolved(ScriptCall.Open open) {
        Script script = open.getField().getScript();
        ScriptCall.Open.Builder resolved = open.toBuilder();
        if (script.hasUdf()) {
            return resolved.setFunction(stored(state.apply(script.getStateVersion()), script))
                    .build();
        }
        Script.Builder inline = resolved(script).toBuilder().clearReduce();
        if (script.hasInit()) {
            inline.setInit(resolved(script.getInit()));
        }
        if (script.hasCombine()) {
            inline.setCombine(resolved(script.getCombine()));
        }
        resolved.getFieldBuilder().setScript(inline);
        return resolved.build();
    }

    /** Counts the compilations of the node's worker as those of the node. */
    public void count(TextWorkResult result) {
        compilationsOfWorker.add(result.getScriptCompilations());
        evictionsOfWorker.add(result.getScriptEvictions());
    }

    /** Adds how many scripts the cache has compiled and evicted since the start. */
    public JvmAndHost.Builder addStats(JvmAndHost.Builder host) {
        return host.setScriptCompilations(scripts.stats().loadSuccessCount() + compilationsOfWorker.sum())
                .setScriptEvictions(scripts.stats().evictionCount() + evictionsOfWorker.sum());
    }

    /** Compiles an inline script without the cache. Fails with SCRIPT or ILLEGAL_ARGUMENT. */
    public static CompiledScript compileOnce(Script.Context context, String lang, String source) {
        checkSize(source, ClusterState.UNKNOWN); // an analyzer must open with any settings
        return compile(new Source(context, lang, source));
    }

    /** Fails with ILLEGAL_ARGUMENT if the source exceeds {@code script.max_size_in_bytes}. */
    public static void checkSize(String source, ClusterState state) {
        int limit = RequestSettings.MAX_SCRIPT_SIZE.in(state.settings());
        if (source.length() > limit) {
            throw invalid(
                    "exceeded max allowed script size in bytes [" + limit + "] with size [" + source.length() + "]");
        }
    }

    private static CompiledScript compile(Source source) {
        Sandbox.checkDeadline();

        return switch (source.lang) {
            case "painless" -> PainlessCompiler.compile(source.context, source.text);
            case "expression" -> new ExpressionScript(source.context, source.text);
            default -> throw invalid("script_lang not supported [" + source.lang + "]");
        };
    }

    /** Compiles a stored WASM function, or takes it from the cache. Fails with RESOURCE_NOT_FOUND if unknown. */
    public WasmFunction function(Script script) {
        return function(stored(state.apply(script.getStateVersion()), script));
    }

    /** Compiles a function, or takes it from the cache. */
    public WasmFunction function(StoredCode code) {
        return functions.get(code, WasmFunction::compile);
    }

    /** Runs a script once, and returns its result as {@link PlainValues}. */
    public @Nullable Object run(Script script, Consumer<Variables> arguments) {
        return PlainValues.of(runRaw(script, arguments));
    }

    /** Runs a script once. Its result may have any class, but has a limited size. */
    public @Nullable Object runRaw(Script script, Consumer<Variables> arguments) {
        Variables variables = new Variables();
        variables.params = params(script);
        arguments.accept(variables);
        Object result = compile(script).bind(variables).get();
        PlainValues.checkSize(result);
        return result;
    }

    /** Runs a script that changes {@code ctx}, and returns a copy of that as {@link PlainValues}. */
    public Map<String, @Nullable Object> change(Script script, Map<String, @Nullable Object> ctx) {
        var _ = run(script, variables -> variables.ctx = ctx);
        return PlainValues.copy(ctx);
    }
}
