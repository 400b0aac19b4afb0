package io.diagon.coordinator.api.index;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.SettingsParser;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.coordinator.http.GlobalParameters;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.text.HumanReadable;
import java.util.List;
import java.util.SortedMap;
import org.springframework.stereotype.Component;

/** {@code _settings}. */
@Component
final class SettingsEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> FLAT_SETTINGS = Parameter.flag("flat_settings");
    private static final Parameter<Boolean> INCLUDE_DEFAULTS = Parameter.flag("include_defaults");
    private static final Parameter<Boolean> PRESERVE_EXISTING = Parameter.flag("preserve_existing");

    private static final ParameterSet GET = ParameterSet.of(
            IndexParameters.OPTIONS,
            FLAT_SETTINGS,
            INCLUDE_DEFAULTS,
            TimeoutParameters.LOCAL,
            TimeoutParameters.UNUSED);

    private static final ParameterSet PUT = ParameterSet.of(
            IndexParameters.OPTIONS,
            PRESERVE_EXISTING,
            TimeoutParameters.CHANGE,
            Parameter.withoutEffect("flat_settings", "The response has no settings."));

    private final IndexCommands commands;
    private final ShardBroadcast broadcast;

    SettingsEndpoint(IndexCommands commands, ShardBroadcast broadcast) {
        this.commands = commands;
        this.broadcast = broadcast;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_settings", Action.GET_SETTINGS, this::get, GET);
        routes.get("/_settings/{name}", Action.GET_SETTINGS, this::get, GET);
        routes.get("/{index}/_settings", Action.GET_SETTINGS, this::get, GET);
        routes.get("/{index}/_settings/{name}", Action.GET_SETTINGS, this::get, GET);
        routes.put("/_settings", Action.PUT_SETTINGS, this::put, PUT);
        routes.put("/{index}/_settings", Action.PUT_SETTINGS, this::put, PUT);
    }

    private List<IndexMetadata> resolve(RestRequest request, IndexOptions defaults) {
        return IndexParameters.resolve(request.view(commands.state()), request, defaults);
    }

    private RestResponse get(RestRequest request) {
        List<IndexMetadata> indices = resolve(request, IndexParameters.OPEN_OR_NAMED);
        boolean flat = request.get(FLAT_SETTINGS, false);
        boolean defaults = request.get(INCLUDE_DEFAULTS, false);
        List<String> names = request.variableList("name");
        return RestResponse.object(json -> indices.forEach(index -> {
            SortedMap<String, List<String>> settings = settings(index, request);
            json.writeObjectPropertyStart(index.getName());
            json.writeName("settings");
            SettingsWriter.write(SettingsWriter.select(settings, names), flat, json);
            if (defaults) {
                json.writeName("defaults");
                SettingsWriter.write(SettingsWriter.select(SettingsWriter.defaults(settings), names), flat, json);
            }
            json.writeEndObject();
        }));
    }

    /** The settings of an index, and with {@code human} also its date and version as texts. */
    static SortedMap<String, List<String>> settings(IndexMetadata index, RestRequest request) {
        SortedMap<String, List<String>> settings = SettingsWriter.of(index);
        if (request.get(GlobalParameters.HUMAN, false)) {
            settings.put("index.creation_date_string", List.of(HumanReadable.time(index.getCreationMillis())));
            settings.put("index.version.created_string", List.of(SettingsWriter.API_VERSION));
        }
        return settings;
    }

    private RestResponse put(RestRequest request) {
        Json body = request.json();
        Json nested = body.members().size() == 1 ? body.members().get("settings") : null;
        List<IndexMetadata> indices = resolve(request, IndexParameters.EXISTING);
        SettingsParser.Parsed settings = SettingsParser.parse(nested == null ? body : nested);
        commands.as(request.access())
                .putSettings(
                        indices, settings, request.get(PRESERVE_EXISTING, false), TimeoutParameters.master(request));
        return RestResponse.acknowledged(broadcast.awaitMappings(commands.state(), indices));
    }
}
