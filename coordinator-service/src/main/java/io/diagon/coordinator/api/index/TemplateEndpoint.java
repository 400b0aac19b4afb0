package io.diagon.coordinator.api.index;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.IndexTemplates;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.IndexTemplate.Kind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _index_template}, {@code _component_template} and {@code _template}. */
@Component
final class TemplateEndpoint implements RestEndpoint, ResourceType.Owner {
    private static final Parameter<Long> ORDER = Parameter.number("order");
    private static final Parameter<List<String>> INDEX_PATTERNS = Parameter.list("index_patterns");
    private static final Parameter<List<String>> OLD_INDEX_PATTERNS = Parameter.list("template");
    private static final Parameter<Boolean> CREATE = Parameter.flag("create");
    private static final Parameter<Boolean> FLAT_SETTINGS = Parameter.flag("flat_settings");

    private static final Parameter<Void> CAUSE = Parameter.withoutEffect("cause", "OpenSearch only logs it.");
    private static final ParameterSet PUT = ParameterSet.of(CREATE, CAUSE, TimeoutParameters.CHANGE);
    private static final ParameterSet FIND = ParameterSet.of(TimeoutParameters.LOCAL, TimeoutParameters.UNUSED);
    private static final ParameterSet SIMULATE = ParameterSet.of(CAUSE, TimeoutParameters.UNUSED);
    private static final String SIMULATED = "simulated template";

    private final IndexCommands commands;

    TemplateEndpoint(IndexCommands commands) {
        this.commands = commands;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return List.of(
                ResourceType.of(Kind.COMPOSABLE, Action.PUT_INDEX_TEMPLATE),
                ResourceType.of(Kind.COMPONENT, Action.PUT_COMPONENT_TEMPLATE),
                ResourceType.of(Kind.LEGACY, Action.PUT_TEMPLATE));
    }

    @Override
    public void register(RestRoutes routes) {
        register(
                routes,
                "/_index_template",
                Kind.COMPOSABLE,
                Action.PUT_INDEX_TEMPLATE,
                Action.GET_INDEX_TEMPLATE,
                Action.DELETE_INDEX_TEMPLATE);
        register(
                routes,
                "/_component_template",
                Kind.COMPONENT,
                Action.PUT_COMPONENT_TEMPLATE,
                Action.GET_COMPONENT_TEMPLATE,
                Action.DELETE_COMPONENT_TEMPLATE);
        register(routes, "/_template", Kind.LEGACY, Action.PUT_TEMPLATE, Action.GET_TEMPLATE, Action.DELETE_TEMPLATE);
        routes.post(
                "/_index_template/_simulate_index/{name}",
                Action.SIMULATE_INDEX,
                this::simulateIndex,
                SIMULATE,
                ParameterSet.withoutEffect("The simulated template has no name.", CREATE));
        routes.post("/_index_template/_simulate", Action.SIMULATE_TEMPLATE, this::simulate, SIMULATE, CREATE);
        routes.post("/_index_template/_simulate/{name}", Action.SIMULATE_TEMPLATE, this::simulate, SIMULATE, CREATE);
    }

    private void register(RestRoutes routes, String path, Kind kind, Action put, Action get, Action delete) {
        String named = path + "/{name}";
        ParameterSet parameters =
                kind == Kind.LEGACY ? ParameterSet.of(PUT, ORDER, INDEX_PATTERNS, OLD_INDEX_PATTERNS) : PUT;
        routes.put(named, put, request -> put(kind, request), parameters);
        routes.post(named, put, request -> put(kind, request), parameters);
        ParameterSet flat = kind == Kind.LEGACY
                ? ParameterSet.of(FLAT_SETTINGS)
                : ParameterSet.withoutEffect(
                        "The settings of these templates are always nested, as in OpenSearch.", FLAT_SETTINGS);
        routes.get(path, get, request -> get(kind, request), FIND, flat);
        routes.get(named, get, request -> get(kind, request), FIND, flat);
        routes.on(
                RestMethod.HEAD,
                named,
                get,
                request -> RestResponse.exists(!select(kind, request).isEmpty()),
                FIND,
                ParameterSet.withoutEffect("A response to `HEAD` has no body.", FLAT_SETTINGS));
        routes.delete(
                named,
                delete,
                request -> {
                    commands.deleteTemplate(kind, request.variable("name"), TimeoutParameters.master(request));
                    return RestResponse.acknowledged(true);
                },
                TimeoutParameters.CHANGE);
    }

    private RestResponse put(Kind kind, RestRequest request) {
        Json body = request.json();
        List<String> inUrl = request.get(OLD_INDEX_PATTERNS, request.list(INDEX_PATTERNS));
        if (!inUrl.isEmpty() && body.find("index_patterns").isEmpty()) {
            List<Json> patterns = inUrl.stream().map(Json::of).toList();
            body = body.with("index_patterns", Json.array(patterns));
        }
        IndexTemplate template = TemplateJson.parse(kind, request.variable("name"), body);
        if (request.has(ORDER) && body.find("order").isEmpty()) {
            template = template.toBuilder().setPriority(request.get(ORDER, 0L)).build();
        }
        commands.as(request.access())
                .putTemplate(template, request.get(CREATE, false), TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private List<IndexTemplate> select(Kind kind, RestRequest request) {
        List<String> names = request.variableList("name");
        return commands.state().templates(kind).stream()
                .filter(template -> names.isEmpty() || Wildcards.matchesAny(names, template.getName()))
                .toList();
    }

    private RestResponse get(Kind kind, RestRequest request) {
        List<IndexTemplate> templates = select(kind, request);
        String name = request.variable("name", "*");
        boolean isMissing = templates.isEmpty() && !Wildcards.isPattern(name);
        boolean flat = kind == Kind.LEGACY && request.get(FLAT_SETTINGS, false);
        if (kind == Kind.LEGACY) {
            return RestResponse.object(
                    isMissing ? 404 : 200,
                    json -> templates.forEach(template -> {
                        json.writeName(template.getName());
                        TemplateJson.write(template, flat, json);
                    }));
        }
        String member = kind == Kind.COMPONENT ? "component_template" : "index_template";
        if (isMissing) {
            throw new SearchException(
                    ErrorCode.RESOURCE_NOT_FOUND, member.replace('_', ' ') + " matching [" + name + "] not found");
        }
        return RestResponse.object(json -> {
            JsonMembers.writeObjects(json, member + "s", templates, template -> {
                json.writeStringProperty("name", template.getName());
                json.writeName(member);
                TemplateJson.write(template, flat, json);
            });
        });
    }

    /** What an index with this name would get, with the template of the body added to the existing ones. */
    private RestResponse simulateIndex(RestRequest request) {
        ClusterState state = commands.state();
        Stream<IndexTemplate> added = request.hasBody()
                ? Stream.of(TemplateJson.parse(Kind.COMPOSABLE, SIMULATED, request.json()))
                : Stream.empty();
        Optional<IndexTemplate> found = IndexTemplates.find(
                Stream.concat(state.templates(Kind.COMPOSABLE).stream(), added).toList(),
                request.variable("name"),
                false);
        return RestResponse.object(json -> found.ifPresent(template -> write(state, template, json)));
    }

    /** What a template would add to an index: that of the body, or an existing one. */
    private RestResponse simulate(RestRequest request) {
        ClusterState state = commands.state();
        String name = request.variable("name", SIMULATED);
        if (request.hasBody()
                && request.get(CREATE, false)
                && state.templates(Kind.COMPOSABLE).stream()
                        .anyMatch(known -> known.getName().equals(name))) {
            throw SearchException.invalid("index template [" + name + "] already exists");
        }
        IndexTemplate template = request.hasBody()
                ? TemplateJson.parse(Kind.COMPOSABLE, name, request.json())
                : state.templates(Kind.COMPOSABLE).stream()
                        .filter(known -> known.getName().equals(name))
                        .findFirst()
                        .orElseThrow(() -> SearchException.invalid(
                                "unable to simulate template [" + name + "] that does not exist"));
        return RestResponse.object(json -> write(state, template, json));
    }

    private static void write(ClusterState state, IndexTemplate template, JsonGenerator json) {
        json.writeObjectPropertyStart("template");
        TemplateJson.writeMembers(IndexTemplates.compose(state, template), ByteString.EMPTY, true, false, json);
        json.writeEndObject();
        List<IndexTemplate> overlapping = Stream.of(Kind.LEGACY, Kind.COMPOSABLE)
                .flatMap(kind -> state.templates(kind).stream())
                .filter(other ->
                        other.getKind() == Kind.LEGACY || !other.getName().equals(template.getName()))
                .filter(other -> IndexTemplates.overlap(other, template))
                .toList();
        JsonMembers.writeObjects(json, "overlapping", overlapping, other -> {
            json.writeStringProperty("name", other.getName());
            JsonMembers.writeTexts(json, "index_patterns", other.getIndexPatternsList());
        });
    }
}
