package io.diagon.coordinator.api.index;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.CanonicalFields;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.coordinator.api.tasks.TaskRunner;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.index.AliasJson;
import io.diagon.coordinator.core.index.CreateIndexParser;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.IndexResolver.Names;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.mapping.MappingWriter;
import io.diagon.index.IndexNames;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code /{index}}, {@code _open} and {@code _close}: creates, returns, deletes, opens and closes indices. */
@Component
final class IndexEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> FLAT_SETTINGS = Parameter.flag("flat_settings");
    private static final Parameter<Boolean> INCLUDE_DEFAULTS = Parameter.flag("include_defaults");

    private static final ParameterSet FIND =
            ParameterSet.of(IndexParameters.OPTIONS, TimeoutParameters.LOCAL, TimeoutParameters.UNUSED);

    private static final ParameterSet SETTINGS = ParameterSet.of(FLAT_SETTINGS, INCLUDE_DEFAULTS);
    private static final ParameterSet OPEN_CLOSE =
            ParameterSet.of(IndexParameters.OPTIONS, TimeoutParameters.CHANGE_OF_SHARDS);

    private final IndexCommands commands;
    private final ShardBroadcast broadcast;
    private final TaskRunner tasks;

    IndexEndpoint(IndexCommands commands, ShardBroadcast broadcast, TaskRunner tasks) {
        this.broadcast = broadcast;
        this.tasks = tasks;
        this.commands = commands;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.put("/{index}", Action.CREATE_INDEX, this::create, TimeoutParameters.CHANGE_OF_SHARDS);
        routes.get("/{index}", Action.GET_INDEX, this::get, FIND, SETTINGS);
        routes.on(
                RestMethod.HEAD,
                "/{index}",
                Action.GET_INDEX,
                this::exists,
                FIND,
                ParameterSet.withoutEffect("A response to `HEAD` has no body.", SETTINGS));
        routes.post(
                "/{index}/_open",
                Action.OPEN_INDEX,
                this::open,
                OPEN_CLOSE,
                TaskRunner.WAIT_FOR_COMPLETION,
                TaskRunner.EXECUTION_TIMEOUT);
        routes.post("/{index}/_close", Action.CLOSE_INDEX, this::close, OPEN_CLOSE);
        routes.put(
                "/{index}/_block/{block}",
                Action.ADD_BLOCK,
                this::block,
                TimeoutParameters.CHANGE,
                IndexParameters.OPTIONS);
        routes.delete("/{index}", Action.DELETE_INDEX, this::delete, TimeoutParameters.CHANGE, IndexParameters.OPTIONS);
    }

    private RestResponse create(RestRequest request) {
        String name = request.variable("index");
        IndexNames.check(name);
        CreateIndexCommand command = request.hasBody()
                ? CreateIndexParser.parseWithHistory(name, request.json()).build()
                : CreateIndexCommand.newBuilder().setName(name).build();
        String provided = URLDecoder.decode(request.path().replace("+", "%2B"), StandardCharsets.UTF_8)
                .substring(1);
        if (provided.startsWith("<")) {
            command = command.toBuilder().setProvidedName(provided).build();
        }
        request.access().checkSeries(name, command.getProvidedName());
        if (command.getHistory().hasBacking()) {
            String stream = command.getHistory().getBacking().getDataStream();
            long generation = command.getHistory().getBacking().getGeneration();
            request.access().to(Action.CREATE_DATA_STREAM).checkName(commands.state(), stream);
            request.access().checkBacking(name, stream, generation);
        }
        request.access().checkAliasesOfNew(name, command.getAliasesMap().keySet());
        int copies = request.get(
                TimeoutParameters.ACTIVE_SHARDS, IndexSettings.WAIT_FOR_ACTIVE_SHARDS.in(command.getSettingsMap()));
        boolean active = commands.as(request.access())
                .create(command, copies, TimeoutParameters.master(request), TimeoutParameters.nodes(request));
        return RestResponse.object(json -> {
            json.writeBooleanProperty("acknowledged", true);
            json.writeBooleanProperty("shards_acknowledged", active);
            json.writeStringProperty("index", name);
        });
    }

    private RestResponse delete(RestRequest request) {
        checkNamed(request);
        ClusterState state = request.view(commands.state());
        List<IndexMetadata> indices =
                IndexParameters.resolve(state, request, IndexParameters.OPEN_AND_CLOSED, Names.INDICES);
        commands.delete(indices, TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private RestResponse block(RestRequest request) {
        checkNamed(request);
        String block = request.variable("block");
        if (!List.of("read", "write", "read_only", "metadata").contains(block)) {
            throw invalid("No block found with name " + block);
        }
        ClusterState state = commands.state();
        List<IndexMetadata> indices = IndexParameters.resolve(
                request.view(state), request, IndexParameters.OPEN_OR_NAMED, Names.WITHOUT_DATA_STREAMS);
        List<String> ofStreams = indices.stream()
                .filter(index -> DataStreams.isWriteIndex(state, index))
                .map(IndexMetadata::getName)
                .toList();
        if (!ofStreams.isEmpty()) {
            throw invalid("cannot add a block to the following data stream write indices " + ofStreams);
        }
        commands.putSettings(indices, Map.of("index.blocks." + block, "true"), TimeoutParameters.master(request));
        boolean isApplied = broadcast.awaitMappings(commands.state(), indices);
        return RestResponse.object(json -> {
            json.writeBooleanProperty("acknowledged", true);
            json.writeBooleanProperty("shards_acknowledged", isApplied);
            JsonMembers.writeObjects(json, "indices", indices, index -> {
                json.writeStringProperty("name", index.getName());
                json.writeBooleanProperty("blocked", true);
            });
        });
    }

    private RestResponse exists(RestRequest request) {
        return RestResponse.existsInIndex(() -> {
            var _ = resolve(request);
            return true;
        });
    }

    private List<ResolvedIndex> resolve(RestRequest request) {
        return IndexResolver.resolve(
                request.view(commands.state()),
                request.variable("index"),
                IndexParameters.read(request, IndexParameters.OPEN_OR_NAMED));
    }

    private RestResponse get(RestRequest request) {
        List<ResolvedIndex> found = resolve(request);
        return RestResponse.object(json -> {
            for (ResolvedIndex resolved : found) {
                index(resolved.index(), request, json);
            }
        });
    }

    private void index(IndexMetadata index, RestRequest request, JsonGenerator json) {
        json.writeObjectPropertyStart(index.getName());
        AliasJson.writeAll(index.getAliasesMap(), json);
        MappingWriter.write(
                CanonicalFields.mappingOf(index, commands.state().featureLevel()), json.writeName("mappings"));
        json.writeName("settings");
        SortedMap<String, List<String>> settings = SettingsEndpoint.settings(index, request);
        boolean flat = request.get(FLAT_SETTINGS, false);
        SettingsWriter.write(settings, flat, json);
        if (request.get(INCLUDE_DEFAULTS, false)) {
            json.writeName("defaults");
            SettingsWriter.write(SettingsWriter.defaults(settings), flat, json);
        }
        if (index.hasBacking()) {
            json.writeStringProperty("data_stream", index.getBacking().getDataStream());
        }
        json.writeEndObject();
    }

    /** Opens or closes indices. A closed index keeps its shards on their nodes, but rejects searches and writes. */
    private List<IndexMetadata> changeState(RestRequest request, IndexMetadata.State to) {
        boolean opens = to == IndexMetadata.State.OPEN;
        List<IndexMetadata> indices = IndexParameters.resolve(
                request.view(commands.state()),
                request,
                IndexParameters.OPEN_OR_NAMED.expanding(List.of(opens ? "closed" : "open")),
                opens ? Names.ALL : Names.WITHOUT_DATA_STREAMS);
        commands.changeState(indices, to, TimeoutParameters.master(request));
        return indices;
    }

    /**
     * The shards of a closed index stay on their nodes, so only a request with {@code wait_for_active_shards} waits for
     * them.
     */
    private boolean awaitCopies(List<IndexMetadata> indices, int copies, Duration timeout) {
        return commands.await(
                state -> indices.stream()
                        .allMatch(index -> IndexCommands.hasActiveCopies(state, index.getName(), copies)),
                timeout);
    }

    private RestResponse open(RestRequest request) {
        checkNamed(request);
        int copies = request.get(TimeoutParameters.ACTIVE_SHARDS, 0);
        Duration timeout = TaskRunner.timeout(request);
        String description = "open indices [" + request.variable("index") + "]";
        return tasks.run(request, "indices:admin/open", description, json -> {}, task -> {
            List<IndexMetadata> opened = changeState(request, IndexMetadata.State.OPEN);
            boolean applied = broadcast.awaitMappings(commands.state(), opened);
            boolean active = awaitCopies(opened, copies, timeout);
            return RestResponse.object(json -> {
                json.writeBooleanProperty("acknowledged", applied);
                json.writeBooleanProperty("shards_acknowledged", active);
            });
        });
    }

    private void checkNamed(RestRequest request) {
        String names = request.variable("index");
        if (ClusterSettings.DESTRUCTIVE_REQUIRES_NAME.in(commands.state().settings())
                && (names.contains("*") || request.variableList("index").contains("_all"))) {
            throw invalid("Wildcard expressions or all indices are not allowed");
        }
    }

    private RestResponse close(RestRequest request) {
        checkNamed(request);
        if (!ClusterSettings.CLOSE_ENABLED.in(commands.state().settings())) {
            throw invalid("closing indices is disabled by [" + ClusterSettings.CLOSE_ENABLED.name() + "]");
        }
        int copies = request.get(TimeoutParameters.ACTIVE_SHARDS, 0);
        List<IndexMetadata> closed = changeState(request, IndexMetadata.State.CLOSED);
        // A closed index is committed, so that it opens without a replay. If this fails, the data nodes do it when the
        // shards are idle.
        broadcast.run(
                request.view(commands.state()),
                closed,
                ShardBroadcast.Copies.ACTIVE,
                ShardBroadcast::request,
                ShardAdminServiceGrpc.getFlushMethod(),
                TimeoutParameters.nodes(request));
        boolean active = awaitCopies(closed, copies, TimeoutParameters.nodes(request));
        return RestResponse.object(json -> {
            json.writeBooleanProperty("acknowledged", true);
            json.writeBooleanProperty("shards_acknowledged", active);
            JsonMembers.writeByKey(
                    json, "indices", closed, IndexMetadata::getName, _ -> json.writeBooleanProperty("closed", true));
        });
    }
}
