package io.diagon.coordinator.api.index;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.index.AliasJson;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.IndexResolver.Names;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.UpdateAliasesCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _alias} and {@code _aliases}. */
@Component
final class AliasEndpoint implements RestEndpoint {
    private static final ParameterSet GET =
            ParameterSet.of(IndexParameters.OPTIONS, TimeoutParameters.LOCAL, TimeoutParameters.UNUSED);

    private final IndexCommands commands;
    private final ShardBroadcast broadcast;

    AliasEndpoint(IndexCommands commands, ShardBroadcast broadcast) {
        this.commands = commands;
        this.broadcast = broadcast;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post("/_aliases", Action.CHANGE_ALIASES, this::update, TimeoutParameters.CHANGE);
        routes.get("/_aliases", Action.GET_ALIASES, this::get, GET);
        routes.get("/{index}/_aliases", Action.GET_ALIASES, this::get, GET);
        routes.get("/_alias", Action.GET_ALIASES, this::get, GET);
        routes.get("/{index}/_alias", Action.GET_ALIASES, this::get, GET);
        for (String path : List.of("/_alias/{name}", "/{index}/_alias/{name}")) {
            routes.get(path, Action.GET_ALIASES, this::get, GET);
            routes.on(RestMethod.HEAD, path, Action.GET_ALIASES, this::exists, GET);
        }
        for (String plural : List.of("/{index}/_alias/{name}", "/{index}/_aliases/{name}")) {
            routes.put(plural, Action.CHANGE_ALIASES, this::put, TimeoutParameters.CHANGE);
            routes.post(plural, Action.CHANGE_ALIASES, this::put, TimeoutParameters.CHANGE);
            routes.delete(plural, Action.CHANGE_ALIASES, this::delete, TimeoutParameters.CHANGE);
        }
        for (String path : List.of("/_alias", "/_aliases", "/{index}/_alias", "/{index}/_aliases")) {
            routes.put(path, Action.CHANGE_ALIASES, this::put, TimeoutParameters.CHANGE);
        }
        for (String path : List.of("/_alias/{name}", "/_aliases/{name}")) {
            routes.put(path, Action.CHANGE_ALIASES, this::put, TimeoutParameters.CHANGE);
            routes.post(path, Action.CHANGE_ALIASES, this::put, TimeoutParameters.CHANGE);
        }
    }

    /** Waits for the shards too, because a query on {@code _index} matches aliases. */
    private RestResponse apply(RestRequest request, List<UpdateAliasesCommand.Action> actions) {
        commands.updateAliases(actions, TimeoutParameters.master(request));
        ClusterState state = commands.state();
        List<IndexMetadata> changed = actions.stream()
                .map(UpdateAliasesCommand.Action::getIndexUuid)
                .distinct()
                .flatMap(uuid -> state.indexByUuid(uuid).stream())
                .toList();
        return RestResponse.acknowledged(broadcast.awaitMappings(state, changed));
    }

    private RestResponse update(RestRequest request) {
        return apply(request, AliasActions.parse(commands.state(), request.access(), request.json()));
    }

    private RestResponse put(RestRequest request) {
        Json body = request.optionalJson();
        AliasMetadata metadata = AliasJson.parsePut(body);
        String index = member(body, "index", request.variable("index", ""));
        String alias = member(body, "alias", request.variable("name", ""));
        List<String> missing = new ArrayList<>();
        if (index.isEmpty() && !request.hasVariable("name")) {
            missing.add("One of [index] or [indices] is required");
        }
        if (alias.isEmpty()) {
            missing.add("One of [alias] or [aliases] is required");
        }
        if (!missing.isEmpty()) {
            throw SearchException.validation(missing);
        }
        return apply(
                request,
                AliasActions.add(
                        commands.state(), request.access(), index.isEmpty() ? "_all" : index, alias, metadata));
    }

    /** The body overrides the path. */
    private static String member(Json body, String name, String otherwise) {
        Json member = body.members().get(name);
        return member == null ? otherwise : member.asText();
    }

    private RestResponse delete(RestRequest request) {
        return apply(
                request,
                AliasActions.remove(
                        commands.state(), request.access(), request.variable("index"), request.variableList("name")));
    }

    private Map<IndexMetadata, SortedMap<String, AliasMetadata>> select(RestRequest request) {
        List<ResolvedIndex> indices = IndexResolver.resolve(
                request.view(commands.state()),
                request.variable("index", "_all"),
                IndexParameters.read(request, IndexParameters.ALL),
                Names.WITHOUT_DATA_STREAMS);
        List<String> names = request.variableList("name");
        Map<IndexMetadata, SortedMap<String, AliasMetadata>> selected = new LinkedHashMap<>();
        for (ResolvedIndex resolved : indices) {
            SortedMap<String, AliasMetadata> aliases = new TreeMap<>();
            resolved.index().getAliasesMap().forEach((name, alias) -> {
                if (names.isEmpty() || Wildcards.selects(names, name)) {
                    aliases.put(name, alias);
                }
            });
            if (names.isEmpty() || !aliases.isEmpty()) {
                selected.put(resolved.index(), aliases);
            }
        }
        return selected;
    }

    private static boolean matches(String pattern, String alias) {
        return pattern.equals("_all") || Wildcards.matches(pattern, alias);
    }

    private RestResponse exists(RestRequest request) {
        return RestResponse.existsInIndex(() -> !select(request).isEmpty());
    }

    private RestResponse get(RestRequest request) {
        Map<IndexMetadata, SortedMap<String, AliasMetadata>> selected = select(request);
        List<String> missing = missing(request.variableList("name"), selected);
        if (missing.isEmpty()) {
            return RestResponse.object(json -> write(selected, json));
        }
        String what = (missing.size() > 1 ? "aliases [" : "alias [") + String.join(",", missing) + "] missing";
        return RestResponse.object(404, json -> {
            json.writeStringProperty("error", what);
            json.writeNumberProperty("status", 404);
            write(selected, json);
        });
    }

    private static List<String> missing(
            List<String> names, Map<IndexMetadata, SortedMap<String, AliasMetadata>> selected) {
        List<String> missing = new ArrayList<>();
        boolean afterPattern = false;
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            boolean isPattern = name.equals("_all") || Wildcards.isPattern(name);
            // Only after a pattern does "-" exclude. Before, it is a part of the name.
            boolean excludes = afterPattern && name.startsWith("-");
            afterPattern |= isPattern;
            if (!isPattern
                    && !excludes
                    && !isExcluded(name, names.subList(i + 1, names.size()))
                    && selected.values().stream().noneMatch(aliases -> aliases.containsKey(name))) {
                missing.add(name);
            }
        }
        missing.sort(null);
        return missing;
    }

    private static boolean isExcluded(String alias, List<String> later) {
        int firstPattern = 0;
        while (firstPattern < later.size() && !Wildcards.isPattern(later.get(firstPattern))) {
            firstPattern++;
        }
        return later.subList(firstPattern, later.size()).stream()
                .anyMatch(name -> name.startsWith("-") && matches(name.substring(1), alias));
    }

    private static void write(Map<IndexMetadata, SortedMap<String, AliasMetadata>> selected, JsonGenerator json) {
        selected.forEach((index, aliases) -> {
            JsonMembers.writeObject(json, index.getName(), () -> AliasJson.writeAll(aliases, json));
        });
    }
}
