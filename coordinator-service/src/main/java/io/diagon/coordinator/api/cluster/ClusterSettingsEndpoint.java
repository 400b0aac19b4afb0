package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.core.cluster.Registration;
import io.diagon.coordinator.core.index.SettingsParser;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.UpdateClusterSettingsCommand;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.QuerySettings;
import io.diagon.settings.ValueType;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _cluster/settings}. */
@Component
final class ClusterSettingsEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> FLAT_SETTINGS = Parameter.flag("flat_settings");
    private static final Parameter<Boolean> INCLUDE_DEFAULTS = Parameter.flag("include_defaults");

    private final ClusterStateWatcher watcher;
    private final MasterClient master;
    private final Registration registration;

    ClusterSettingsEndpoint(ClusterStateWatcher watcher, MasterClient master, Registration registration) {
        this.watcher = watcher;
        this.master = master;
        this.registration = registration;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get(
                "/_cluster/settings",
                Action.STATE,
                this::get,
                FLAT_SETTINGS,
                INCLUDE_DEFAULTS,
                TimeoutParameters.LOCAL,
                TimeoutParameters.UNUSED);
        routes.put(
                "/_cluster/settings", Action.PUT_CLUSTER_SETTINGS, this::put, FLAT_SETTINGS, TimeoutParameters.CHANGE);
        routes.put(
                "/_plugins/_query/settings",
                Action.PUT_CLUSTER_SETTINGS,
                this::putQuerySettings,
                FLAT_SETTINGS,
                TimeoutParameters.CHANGE);
    }

    private RestResponse putQuerySettings(RestRequest request) {
        for (Json scope : request.json().members().values()) {
            for (String name : SettingsParser.parseClusterSettings(scope).keySet()) {
                if (!QuerySettings.covers(name)) {
                    throw SearchException.invalid("this is no setting of SQL or PPL [" + name + "]");
                }
            }
        }
        return put(request);
    }

    private RestResponse get(RestRequest request) {
        ClusterState state = watcher.current();
        boolean flat = request.get(FLAT_SETTINGS, false);
        return RestResponse.object(json -> {
            write("persistent", state.persistentSettings(), flat, json);
            write("transient", state.transientSettings(), flat, json);
            if (request.get(INCLUDE_DEFAULTS, false)) {
                write("defaults", defaults(state), flat, json);
            }
        });
    }

    /** The defaults of the cluster's settings, and the settings of this node. */
    private SortedMap<String, String> defaults(ClusterState state) {
        SortedMap<String, String> defaults =
                new TreeMap<>(ClusterSettings.catalogue().defaults());
        Node node = state.node(registration.id());
        if (node != null) {
            NodesInfoEndpoint.settings(state, node).forEach((name, values) -> defaults.put(name, values.getFirst()));
        }
        return defaults;
    }

    private RestResponse put(RestRequest request) {
        UpdateClusterSettingsCommand.Builder command = UpdateClusterSettingsCommand.newBuilder();
        Json body = request.json();
        ClusterState state = watcher.current();
        body.members().forEach((scope, settings) -> {
            switch (scope) {
                case "persistent" ->
                    read(settings, command::putPersistent, command::addRemovedPersistent, state.persistentSettings());
                case "transient" ->
                    read(settings, command::putTransient, command::addRemovedTransient, state.transientSettings());
                default -> throw settings.malformed("[cluster_update_settings] unknown field [" + scope + "]");
            }
        });
        if (command.build().equals(UpdateClusterSettingsCommand.getDefaultInstance())
                && body.members().values().stream()
                        .allMatch(scope -> scope.members().isEmpty())) {
            throw SearchException.validation("no settings to update");
        }
        master.execute(
                ClusterCommand.newBuilder().setUpdateClusterSettings(command).build(),
                TimeoutParameters.master(request));
        boolean flat = request.get(FLAT_SETTINGS, false);
        return RestResponse.object(json -> {
            json.writeBooleanProperty("acknowledged", true);
            write("persistent", new TreeMap<>(command.getPersistentMap()), flat, json);
            write("transient", new TreeMap<>(command.getTransientMap()), flat, json);
        });
    }

    private static void read(
            Json settings, BiConsumer<String, String> put, Consumer<String> remove, SortedMap<String, String> present) {
        SettingsParser.parseClusterSettings(settings).forEach((name, value) -> {
            if (!value.isNull()) {
                put.accept(name, SettingsParser.text(value));
            } else if (name.endsWith("*")) {
                String prefix = name.substring(0, name.length() - 1);
                present.keySet().stream()
                        .filter(known -> known.startsWith(prefix))
                        .forEach(remove);
            } else {
                remove.accept(name);
            }
        });
    }

    private static void write(String scope, SortedMap<String, String> settings, boolean flat, JsonGenerator json) {
        SortedMap<String, List<String>> lists = new TreeMap<>();
        settings.forEach((name, value) -> lists.put(
                name,
                name.matches("cluster\\.remote\\..*\\.seeds")
                        ? new SettingsWriter.ArrayValue(ValueType.list().parse(value, name))
                        : List.of(value)));
        json.writeName(scope);
        SettingsWriter.write(lists, flat, json);
    }
}
