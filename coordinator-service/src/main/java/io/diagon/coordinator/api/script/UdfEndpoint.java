package io.diagon.coordinator.api.script;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.script.Script;
import io.diagon.script.ScriptThreads;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.wasm.WasmCall;
import io.diagon.script.wasm.WasmFunction;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _udf}: stores, lists and tries WASM functions. */
@Component
final class UdfEndpoint implements RestEndpoint, ResourceType.Owner {
    private static final Parameter<Boolean> INCLUDE_WASM = Parameter.flag("include_wasm");

    private static final Parameter<String> FUNCTION = Parameter.text("function");
    private static final Parameter<String> RETURNS = Parameter.text("returns");
    private static final Parameter<String> PARAMETERS = Parameter.text("parameters");
    private static final Parameter<String> DESCRIPTION = Parameter.text("description");

    private final IndexCommands commands;
    private final ScriptThreads threads;

    UdfEndpoint(IndexCommands commands, ScriptThreads threads) {
        this.commands = commands;
        this.threads = threads;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return List.of(ResourceType.of(StoredCode.Kind.UDF, Action.PUT_UDF));
    }

    @Override
    public void register(RestRoutes routes) {
        routes.onContent(
                "application/wasm",
                RestMethod.PUT,
                "/_udf/{name}",
                Action.PUT_UDF,
                this::put,
                TimeoutParameters.CHANGE,
                FUNCTION,
                RETURNS,
                PARAMETERS,
                DESCRIPTION);
        routes.get("/_udf", Action.GET_UDF, this::get, INCLUDE_WASM);
        routes.get("/_udf/{name}", Action.GET_UDF, this::get, INCLUDE_WASM);
        routes.delete("/_udf/{name}", Action.DELETE_UDF, this::delete, TimeoutParameters.CHANGE);
        routes.post("/_udf/{name}/_test", Action.TEST_UDF, this::test);
    }

    private RestResponse put(RestRequest request) {
        StoredCode code = parse(request);
        WasmFunction function = threads.call(_ -> {
            WasmFunction compiled = WasmFunction.compile(code);
            var _ = compiled.instantiate();
            return compiled;
        });
        commands.putCode(code, TimeoutParameters.master(request));
        StoredCode stored = Scripts.stored(
                commands.state(), Script.newBuilder().setUdf(code.getId()).build());
        return RestResponse.object(json -> {
            json.writeBooleanProperty("acknowledged", true);
            write(stored, json);
            json.writeNumberProperty("memory_pages", function.pages());
            JsonMaps.write(function.exports(), json.writeName("exports"));
        });
    }

    /**
     * The body is JSON with the module in Base64, or the module itself, which begins with a zero byte. URL parameters
     * may give the definition.
     */
    private static StoredCode parse(RestRequest request) {
        Map<String, @Nullable Object> definition = new LinkedHashMap<>();
        ByteString module = request.body();
        if (module.isEmpty() || module.byteAt(0) != 0) {
            Json body = request.json();
            try {
                module = ByteString.copyFrom(
                        Base64.getDecoder().decode(body.required("wasm").asText()));
            } catch (IllegalArgumentException malformed) {
                throw SearchException.invalid("[wasm] is not Base64", malformed);
            }
            definition.putAll(JsonMaps.readObject(body.with("wasm", null).toBytes(), MemoryAccount.ofDefinition()));
        }
        for (Parameter<String> member : List.of(FUNCTION, RETURNS, PARAMETERS, DESCRIPTION)) {
            request.find(member)
                    .ifPresent(text -> definition.put(
                            member.name(),
                            member.equals(PARAMETERS) ? JsonMaps.read(ByteString.copyFromUtf8(text)) : text));
        }
        return StoredCode.newBuilder()
                .setKind(StoredCode.Kind.UDF)
                .setId(request.variable("name"))
                .setDefinition(JsonMaps.write(definition))
                .setModule(module)
                .build();
    }

    private RestResponse get(RestRequest request) {
        List<StoredCode> selected = commands.state().code(StoredCode.Kind.UDF, request.variableList("name"));
        boolean withModules = request.get(INCLUDE_WASM, false);
        return RestResponse.object(
                selected.isEmpty() && request.hasVariable("name") ? 404 : 200,
                json -> selected.forEach(function -> {
                    json.writeObjectPropertyStart(function.getId());
                    write(function, json);
                    if (withModules) {
                        json.writeStringProperty(
                                "wasm",
                                Base64.getEncoder()
                                        .encodeToString(function.getModule().toByteArray()));
                    }
                    json.writeEndObject();
                }));
    }

    private static void write(StoredCode function, JsonGenerator json) {
        json.writeNumberProperty("version", function.getVersion());
        JsonMaps.readObject(function.getDefinition(), MemoryAccount.ofDefinition())
                .forEach((name, value) -> JsonMaps.write(value, json.writeName(name)));
        json.writeNumberProperty("size_in_bytes", function.getModule().size());
    }

    private RestResponse delete(RestRequest request) {
        commands.deleteCode(StoredCode.Kind.UDF, request.variable("name"), TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private RestResponse test(RestRequest request) {
        Json body = request.json();
        body.allowOnly("_test", "document", "parameters");
        IngestDocument document =
                IngestDocument.of(JsonMaps.readObject(body.required("document").toBytes()));
        Script script = ScriptParser.udf(body.with("name", Json.of(request.variable("name"))), Script.Context.FIELD);
        ByteString result = threads.call(scripts -> JsonMaps.write(
                new WasmCall(scripts.function(script), Scripts.params(script)).evaluate(document::valueOrNull)));
        return RestResponse.object(json -> JsonMaps.write(JsonMaps.read(result), json.writeName("result")));
    }
}
