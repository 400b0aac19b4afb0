package io.diagon.script;

import com.google.protobuf.ByteString;
import io.diagon.error.SearchException;
import io.diagon.protocol.script.Script;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.sandbox.Sandbox;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs the scripts that change the documents of one request or page: of {@code _update}, {@code _update_by_query} and
 * {@code _reindex}. For one thread at a time.
 */
public final class UpdateScript {
    private final Scripts scripts;
    /** How much larger all documents have become. */
    private long addedBytes;

    public UpdateScript(Scripts scripts) {
        this.scripts = scripts;
    }

    /** @param ctx after the script, without the source */
    public record Result(Map<String, @Nullable Object> ctx, ByteString source) {
        /** A member of {@code ctx}, such as {@code op}; empty if it is null. */
        public String text(String name) {
            return Objects.toString(ctx.get(name), "");
        }
    }

    /** The {@code ctx} of a document, without its source. */
    public static Map<String, @Nullable Object> ctx(String op, String index, String id, String routing, long version) {
        Map<String, @Nullable Object> ctx = new HashMap<>(
                Map.of("op", op, "_index", index, "_id", id, "_version", version, "_now", System.currentTimeMillis()));
        ctx.put("_routing", routing.isEmpty() ? null : routing);
        return ctx;
    }

    /** Adds {@code _source} to the given map and runs the script. Fails unless the source stays an object. */
    public Result run(Script script, Map<String, @Nullable Object> ctx, ByteString source) {
        Sandbox.checkDeadline();
        ctx.put("_source", JsonMaps.readObject(source, Sandbox.account()));
        Map<String, @Nullable Object> changed = scripts.change(script, ctx);
        if (!(changed.remove("_source") instanceof Map<?, ?> fields)) {
            throw SearchException.invalid("[ctx._source] must be an object");
        }
        ByteString json = JsonMaps.write(fields, source.size());
        Sandbox.checkKept(addedBytes + json.size() - source.size());
        addedBytes += Math.max(0, json.size() - source.size());
        return new Result(changed, json);
    }
}
