package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.api.tasks.TaskRunner;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.index.CreateIndexParser;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.SettingsParser;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ResizeCommand;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.lifecycle.SplitReport;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.ValueType;
import io.diagon.text.LowerCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/**
 * {@code _shrink}, {@code _split} and {@code _clone}. A split without a target replaces the shards of the index while
 * it is written to.
 */
@Component
final class ResizeEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> COPY_SETTINGS = Parameter.flag("copy_settings");

    private static final String ACTION = "indices:admin/resize";
    private static final Duration LONGEST_SPLIT = Duration.ofDays(1);

    private final IndexCommands commands;
    private final StatsCollector stats;
    private final TaskRunner tasks;

    ResizeEndpoint(IndexCommands commands, StatsCollector stats, TaskRunner tasks) {
        this.commands = commands;
        this.stats = stats;
        this.tasks = tasks;
    }

    @Override
    public void register(RestRoutes routes) {
        ParameterSet parameters = ParameterSet.of(
                TimeoutParameters.CHANGE_OF_SHARDS,
                TaskRunner.WAIT_FOR_COMPLETION,
                TaskRunner.EXECUTION_TIMEOUT,
                COPY_SETTINGS);
        for (ResizeCommand.Type type :
                List.of(ResizeCommand.Type.SHRINK, ResizeCommand.Type.SPLIT, ResizeCommand.Type.CLONE)) {
            for (RestMethod method : List.of(RestMethod.PUT, RestMethod.POST)) {
                routes.on(
                        method,
                        "/{index}/_" + verb(type) + "/{target}",
                        Action.RESIZE,
                        request -> resize(type, request),
                        parameters);
            }
        }
        routes.post(
                "/{index}/_split",
                Action.RESIZE,
                this::splitInPlace,
                TimeoutParameters.CHANGE,
                TaskRunner.WAIT_FOR_COMPLETION);
        routes.delete("/{index}/_split", Action.RESIZE, this::cancelSplit, TimeoutParameters.CHANGE);
    }

    private static String verb(ResizeCommand.Type type) {
        return LowerCase.of(type.name());
    }

    private IndexMetadata source(RestRequest request) {
        IndexMetadata source = request.view(commands.state()).indices().get(request.variable("index"));
        if (source == null) {
            throw SearchException.noSuchIndex(request.variable("index"));
        }
        return WriteTarget.requireOpen(source);
    }

    private RestResponse resize(ResizeCommand.Type type, RestRequest request) {
        if (!request.get(COPY_SETTINGS, true)) {
            throw SearchException.invalid("parameter [copy_settings] can not be explicitly set to [false]");
        }
        IndexMetadata source = source(request);
        String name = DateMathNames.resolve(request.variable("target"), System.currentTimeMillis());
        Json body = request.optionalJson();
        body.allowOnly("resize_request", "settings", "aliases", "max_shard_size");
        CreateIndexCommand.Builder target = CreateIndexParser.parse(name, body.with("max_shard_size", null));
        validate(type, target, body);
        request.access().checkCopy(source, name);
        request.access().checkAliasesOfNew(name, target.getAliasesMap().keySet());
        body.find("max_shard_size")
                .ifPresent(size -> target.putSettings(
                        IndexSettings.SHARDS.name(),
                        Integer.toString(
                                fewestShards(source, ValueType.size("1b").parse(size.asText(), "max_shard_size")))));
        ResizeCommand.Builder command = ResizeCommand.newBuilder()
                .setType(type)
                .setSourceUuid(source.getUuid())
                .setTarget(target)
                .addAllRemovedSettings(
                        SettingsParser.parse(body.find("settings").orElse(Json.EMPTY_OBJECT))
                                .removed());
        int copies = request.get(TimeoutParameters.ACTIVE_SHARDS, 1);
        Duration timeout = TaskRunner.timeout(request);
        commands.as(request.access())
                .execute(ClusterCommand.newBuilder().setResize(command), TimeoutParameters.master(request));
        return tasks.run(
                request,
                ACTION,
                verb(type) + " from [" + source.getName() + "] to [" + name + "]",
                json -> {},
                task -> done(name, commands.awaitCopies(name, copies, timeout)));
    }

    private static void validate(ResizeCommand.Type type, CreateIndexCommand.Builder target, Json body) {
        List<String> problems = new ArrayList<>();
        boolean hasShards = target.containsSettings(IndexSettings.SHARDS.name());
        if (type == ResizeCommand.Type.SPLIT && !hasShards) {
            problems.add("index.number_of_shards is required for split operations");
        }
        if (body.find("max_shard_size").isPresent() && (hasShards || type != ResizeCommand.Type.SHRINK)) {
            problems.add("max_shard_size is only for a shrink without index.number_of_shards");
        }
        if (target.getAnalysis().getSerializedSize() > 0) {
            problems.add("can't change the analysis of a resized index");
        }
        Stream.of(IndexSettings.READ_ONLY_BLOCK, IndexSettings.METADATA_BLOCK)
                .filter(block -> block.in(target.getSettingsMap()))
                .forEach(block ->
                        problems.add("target index [" + target.getName() + "] will be blocked by [" + block.name()
                                + "=true], this will disable metadata writes and cause the shards to be unassigned"));
        if (!problems.isEmpty()) {
            throw SearchException.validation(problems);
        }
    }

    /** The smallest factor of the number of shards at which they have at most this size on average. */
    private int fewestShards(IndexMetadata source, long maxBytes) {
        long needed = Math.ceilDiv(StatsCollector.bytes(stats.ofIndex(commands.state(), source)), maxBytes);
        int shards = source.getNumberOfShards();
        return IntStream.rangeClosed(1, shards)
                .filter(count -> count >= needed && shards % count == 0)
                .findFirst()
                .orElse(shards);
    }

    private static RestResponse.JsonResponse done(String name, boolean isActive) {
        return RestResponse.object(json -> json.writeBooleanProperty("acknowledged", true)
                .writeBooleanProperty("shards_acknowledged", isActive)
                .writeStringProperty("index", name));
    }

    private RestResponse splitInPlace(RestRequest request) {
        IndexMetadata source = source(request);
        IndexBlocks.check(commands.state(), source, IndexBlocks.Level.METADATA);
        request.json().allowOnly("split", "settings");
        Map<String, String> settings =
                SettingsParser.parse(request.json().required("settings")).values();
        if (!settings.keySet().equals(Set.of(IndexSettings.SHARDS.name()))) {
            throw SearchException.validation(
                    "a split without a target takes exactly the setting index.number_of_shards");
        }
        commands.execute(splitInPlace(source, settings.values().iterator().next()), TimeoutParameters.master(request));
        return tasks.run(request, ACTION, "split of [" + source.getName() + "]", json -> {}, task -> {
            commands.await(
                    state -> split(state, source)
                            .filter(split ->
                                    split.getPhase() == Split.Phase.FILLING || split.getPhase() == Split.Phase.HANDOFF)
                            .isEmpty(),
                    LONGEST_SPLIT);
            Split split =
                    split(commands.state(), source).orElseThrow(() -> SearchException.noSuchIndex(source.getName()));
            if (split.getPhase() == Split.Phase.FAILED) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_INDEX_STATE,
                        "split of [" + source.getName() + "] failed, and the index is unchanged: "
                                + split.getFailure());
            }
            return done(source.getName(), split.getPhase() == Split.Phase.RETIRED);
        });
    }

    static ClusterCommand.Builder splitInPlace(IndexMetadata source, String shards) {
        return ClusterCommand.newBuilder()
                .setResize(ResizeCommand.newBuilder()
                        .setType(ResizeCommand.Type.SPLIT)
                        .setSourceUuid(source.getUuid())
                        .setTarget(CreateIndexCommand.newBuilder().putSettings(IndexSettings.SHARDS.name(), shards)));
    }

    private static Optional<Split> split(ClusterState state, IndexMetadata source) {
        return state.indexByUuid(source.getUuid()).map(IndexMetadata::getSplit);
    }

    private RestResponse cancelSplit(RestRequest request) {
        IndexMetadata source = source(request);
        commands.execute(
                ClusterCommand.newBuilder()
                        .setReportSplit(SplitReport.newBuilder()
                                .setShard(ShardKey.id(source, 0))
                                .setTargetUuid(source.getSplit().getPartnerUuid())
                                .setFailure("it was cancelled")),
                TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }
}
