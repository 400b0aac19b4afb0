package io.diagon.dsl;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.script.Script;
import java.util.Set;

/** Parses the calls of scripts and of WASM functions. */
public final class ScriptParser {
    private ScriptParser() {}

    /** Parses a source, or an object with a {@code source} or an {@code id}. */
    public static Script script(Json json, Script.Context context) {
        return script(json, "painless").setContext(context).build();
    }

    /** Parses a script whose language is mustache. Its source may be an object. */
    public static Script template(Json json) {
        return script(json, "mustache").build();
    }

    private static Script.Builder script(Json json, String defaultLang) {
        Script.Builder script = Script.newBuilder().setLang(defaultLang);
        if (!json.isObject()) {
            return script.setSource(json.asText());
        }
        json.members().forEach((key, value) -> {
            if (script.getCodeCase() != Script.CodeCase.CODE_NOT_SET
                    && Set.of("source", "inline", "id").contains(key)) {
                throw value.invalid("must only use one of [source, id] when specifying a script");
            }
            switch (key) {
                case "source", "inline" ->
                    script.setSource(value.isObject() ? value.toBytes().toStringUtf8() : value.asText());
                case "id" -> script.setId(value.asText());
                case "lang" -> script.setLang(value.asText());
                case "params" -> script.setParams(params(key, value));
                case "options" -> {
                    if (!Set.of("content_type").containsAll(value.members().keySet())) {
                        throw value.invalid(
                                "illegal compiler options " + value.members().keySet() + " specified");
                    }
                }
                default -> throw value.error(ErrorCode.X_CONTENT_PARSE, "[script] unknown field [" + key + "]");
            }
        });
        if (script.getCodeCase() == Script.CodeCase.CODE_NOT_SET) {
            throw json.invalid("must specify either [source] for an inline script or [id] for a stored script");
        }
        return script;
    }

    /** Reads {@code name} and {@code parameters}. The caller checks the other members. */
    public static Script udf(Json json, Script.Context context) {
        Json parameters = json.members().get("parameters");
        return Script.newBuilder()
                .setContext(context)
                .setUdf(json.required("name").asText())
                .setParams(parameters == null ? ByteString.EMPTY : params("parameters", parameters))
                .build();
    }

    /** Returns an object as JSON bytes. Any other value fails with X_CONTENT_PARSE, which names the key. */
    public static ByteString params(String key, Json value) {
        if (!value.isObject()) {
            throw value.error(
                    ErrorCode.X_CONTENT_PARSE,
                    "[" + key + "] must be an object, found [" + value.kind().token() + "]");
        }
        return value.toBytes();
    }
}
