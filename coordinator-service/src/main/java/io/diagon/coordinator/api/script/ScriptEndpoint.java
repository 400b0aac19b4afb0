package io.diagon.coordinator.api.script;

import static io.diagon.error.SearchException.invalid;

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
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.template.Template;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.script.Script;
import io.diagon.script.ExpressionScript;
import io.diagon.script.ScriptThreads;
import io.diagon.script.Scripts;
import io.diagon.script.painless.ScriptBase;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.text.LowerCase;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;

/** Stored scripts, and the lists of languages and contexts. */
@Component
final class ScriptEndpoint implements RestEndpoint, ResourceType.Owner {
    private static final Parameter<String> CONTEXT = Parameter.text("context");

    private static final SortedMap<String, Script.Context> CONTEXTS =
            new TreeMap<>(EnumSet.complementOf(EnumSet.of(Script.Context.UNRECOGNIZED)).stream()
                    .collect(Collectors.toMap(ScriptEndpoint::name, context -> context)));

    private final IndexCommands commands;
    private final ScriptThreads threads;

    ScriptEndpoint(IndexCommands commands, ScriptThreads threads) {
        this.commands = commands;
        this.threads = threads;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return List.of(ResourceType.of(StoredCode.Kind.SCRIPT, Action.PUT_SCRIPT));
    }

    @Override
    public void register(RestRoutes routes) {
        for (RestMethod method : List.of(RestMethod.PUT, RestMethod.POST)) {
            routes.on(method, "/_scripts/{id}", Action.PUT_SCRIPT, this::put, TimeoutParameters.CHANGE, CONTEXT);
            routes.on(method, "/_scripts/{id}/{context}", Action.PUT_SCRIPT, this::put, TimeoutParameters.CHANGE);
        }
        routes.get("/_scripts/{id}", Action.GET_SCRIPT, this::get, TimeoutParameters.UNUSED);
        routes.delete("/_scripts/{id}", Action.DELETE_SCRIPT, this::delete, TimeoutParameters.CHANGE);
        routes.get("/_script_context", Action.SCRIPT_CONTEXTS, _ -> contexts());
        routes.get("/_script_language", Action.SCRIPT_LANGUAGES, _ -> languages());
    }

    private RestResponse put(RestRequest request) {
        Json body = request.json();
        body.allowOnly("stored script", "script");
        Json definition = body.required("script");
        var _ = definition.required("lang");
        boolean isObject = definition.required("source").isObject();
        Script script = ScriptParser.script(definition, Script.Context.PAINLESS_TEST);
        check(script, request.get(CONTEXT, ""));
        Map<String, Object> stored = new LinkedHashMap<>();
        stored.put("lang", script.getLang());
        stored.put("source", script.getSource());
        if (isObject) {
            stored.put("options", Map.of("content_type", "application/json; charset=UTF-8"));
        }
        commands.putCode(
                StoredCode.newBuilder()
                        .setKind(StoredCode.Kind.SCRIPT)
                        .setId(request.variable("id"))
                        .setDefinition(JsonMaps.write(stored))
                        .build(),
                TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    /** The variables of a script depend on its context, so it can only be compiled if the request names one. */
    private void check(Script script, String contextName) {
        if (script.getSource().isEmpty()) {
            throw invalid("a stored script must not be empty");
        }
        Scripts.checkSize(script.getSource(), commands.state());
        if (script.getLang().equals("mustache")) {
            var _ = Template.parse(script.getSource());
        } else if (!Set.of("painless", "expression").contains(script.getLang())) {
            throw invalid("unable to put stored script with unsupported lang [" + script.getLang() + "]");
        } else if (!contextName.isEmpty()) {
            Script.Context context = CONTEXTS.get(contextName);
            if (context == null) {
                throw invalid("Unknown context [" + contextName + "]");
            }
            var _ = threads.call(scripts ->
                    scripts.compile(script.toBuilder().setContext(context).build()));
        }
    }

    private RestResponse get(RestRequest request) {
        StoredCode script = commands.state().code(StoredCode.Kind.SCRIPT, request.variable("id"));
        return RestResponse.object(script == null ? 404 : 200, json -> {
            json.writeStringProperty("_id", request.variable("id"));
            json.writeBooleanProperty("found", script != null);
            if (script != null) {
                RawJson.write(json.writeName("script"), script.getDefinition());
            }
        });
    }

    private RestResponse delete(RestRequest request) {
        commands.deleteCode(StoredCode.Kind.SCRIPT, request.variable("id"), TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private static String name(Script.Context context) {
        return context == Script.Context.MOVING_FUNCTION ? "moving-function" : LowerCase.of(context.name());
    }

    private static RestResponse contexts() {
        List<?> contexts = CONTEXTS.values().stream()
                .map(context -> Map.of("name", name(context), "methods", methods(context)))
                .toList();
        return RestResponse.json(json -> JsonMaps.write(Map.of("contexts", contexts), json));
    }

    private static List<?> methods(Script.Context context) {
        return Arrays.stream(ScriptBase.of(context).getMethods())
                .filter(method -> method.getDeclaringClass() != Object.class && method.getParameterCount() == 0)
                .sorted(Comparator.comparing(Method::getName))
                .map(method -> Map.of(
                        "name",
                        method.getName(),
                        "return_type",
                        method.getReturnType().getTypeName(),
                        "params",
                        List.of()))
                .toList();
    }

    private static RestResponse languages() {
        List<?> languages = List.of(
                Map.of(
                        "language",
                        "expression",
                        "contexts",
                        ExpressionScript.CONTEXTS.stream()
                                .map(ScriptEndpoint::name)
                                .sorted()
                                .toList()),
                Map.of("language", "mustache", "contexts", List.of("template")),
                Map.of("language", "painless", "contexts", List.copyOf(CONTEXTS.keySet())));
        return RestResponse.json(json -> JsonMaps.write(
                Map.of("types_allowed", List.of("inline", "stored"), "language_contexts", languages), json));
    }
}
