package io.diagon.coordinator.api.index;

import io.diagon.cluster.BuildVersion;
import io.diagon.coordinator.api.tasks.TaskRunner;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.admin.ShardBroadcast.Copies;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.ForceMergeRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.shard.ShardsRequest;
import io.diagon.protocol.shard.ShardsResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * The maintenance of shards: {@code _refresh}, {@code _flush}, {@code _forcemerge}, {@code _upgrade},
 * {@code _cache/clear}, {@code _refresh_search_analyzers}, and {@code warmup} and {@code clear_cache} of vectors.
 */
@Component
final class MaintenanceEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> FORCE = Parameter.flag("force");
    private static final Parameter<Boolean> WAIT_IF_ONGOING = Parameter.flag("wait_if_ongoing");
    private static final Parameter<Integer> MAX_NUM_SEGMENTS = Parameter.integer("max_num_segments");
    private static final Parameter<Boolean> ONLY_EXPUNGE_DELETES = Parameter.flag("only_expunge_deletes");
    private static final Parameter<Boolean> PRIMARY_ONLY = Parameter.flag("primary_only");
    private static final Parameter<Boolean> FLUSH = Parameter.flag("flush");

    private static final ParameterSet UPGRADE = ParameterSet.withoutEffect(
            "No segment needs an upgrade.", Parameter.flag("only_ancient_segments"), TaskRunner.WAIT_FOR_COMPLETION);
    private static final Parameter<Boolean> REQUEST = Parameter.flag("request");
    private static final Parameter<Boolean> QUERY = Parameter.flag("query");
    private static final Parameter<Boolean> FIELDDATA = Parameter.flag("fielddata");
    private static final Parameter<List<String>> FIELDS = Parameter.list("fields");
    private static final Parameter<Boolean> FILE = Parameter.flag("file");

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    /** A force merge of a large shard can take hours. */
    private static final Duration MERGE_TIMEOUT = Duration.ofHours(12);

    private final IndexCommands commands;
    private final ShardBroadcast broadcast;
    private final TaskRunner tasks;

    MaintenanceEndpoint(IndexCommands commands, ShardBroadcast broadcast, TaskRunner tasks) {
        this.tasks = tasks;
        this.commands = commands;
        this.broadcast = broadcast;
    }

    @Override
    public void register(RestRoutes routes) {
        ParameterSet indices = IndexParameters.OPTIONS;
        routes.get(
                "/_plugins/_knn/warmup/{index}",
                Action.KNN_WARMUP,
                request -> run(request, ShardAdminServiceGrpc.getWarmUpVectorsMethod()),
                indices);
        routes.post(
                "/_plugins/_knn/clear_cache/{index}",
                Action.KNN_CLEAR_CACHE,
                request -> run(request, ShardAdminServiceGrpc.getEvictVectorsMethod()),
                indices);
        routes.post(
                "/_plugins/_refresh_search_analyzers/{index}",
                Action.REFRESH_SEARCH_ANALYZERS,
                this::reloadAnalyzers,
                indices);
        for (String prefix : List.of("", "/{index}")) {
            routes.getOrPost(prefix + "/_refresh", Action.REFRESH, this::refresh, indices);
            routes.getOrPost(prefix + "/_flush", Action.FLUSH, this::flush, indices, FORCE, WAIT_IF_ONGOING);
            routes.getOrPost(prefix + "/_flush/synced", Action.FLUSH, this::flush, indices);
            routes.post(
                    prefix + "/_forcemerge",
                    Action.FORCE_MERGE,
                    this::forceMerge,
                    indices,
                    MAX_NUM_SEGMENTS,
                    ONLY_EXPUNGE_DELETES,
                    FLUSH,
                    PRIMARY_ONLY,
                    TaskRunner.WAIT_FOR_COMPLETION);
            routes.post(prefix + "/_upgrade", Action.UPGRADE, this::upgrade, indices, UPGRADE);
            routes.post(
                    prefix + "/_cache/clear",
                    Action.CLEAR_CACHE,
                    this::clearCache,
                    indices,
                    REQUEST,
                    QUERY,
                    FIELDDATA,
                    FIELDS,
                    FILE);
        }
    }

    private RestResponse refresh(RestRequest request) {
        return run(request, ShardAdminServiceGrpc.getRefreshMethod());
    }

    private RestResponse flush(RestRequest request) {
        if (request.get(FORCE, false) && !request.get(WAIT_IF_ONGOING, true)) {
            throw SearchException.validation("wait_if_ongoing must be true for a force flush");
        }
        return run(request, ShardAdminServiceGrpc.getFlushMethod());
    }

    private RestResponse clearCache(RestRequest request) {
        List<String> fields = request.list(FIELDS);
        boolean clearsAll = fields.isEmpty()
                && Stream.of(REQUEST, QUERY, FIELDDATA, FILE).noneMatch(cache -> request.get(cache, false));
        ShardsRequest caches = ShardsRequest.newBuilder()
                .setUser(CurrentUser.name())
                .setKeepsRequestCache(!clearsAll && !request.get(REQUEST, false))
                .setKeepsQueryCache(!clearsAll && !request.get(QUERY, false))
                .addAllFielddata(
                        fields.isEmpty() && (clearsAll || request.get(FIELDDATA, false)) ? List.of("") : fields)
                .build();
        RestResponse cleared = run(
                resolve(request),
                false,
                shards -> caches.toBuilder().addAllShards(shards).build(),
                ShardAdminServiceGrpc.getClearCacheMethod(),
                TIMEOUT);
        return request.get(FILE, false) ? run(request, ShardAdminServiceGrpc.getClearFileCacheMethod()) : cleared;
    }

    private RestResponse reloadAnalyzers(RestRequest request) {
        List<IndexMetadata> indices = resolve(request);
        ShardBroadcast.Result result = broadcast.run(
                commands.state(),
                indices,
                Copies.ASSIGNED,
                ShardBroadcast::request,
                ShardAdminServiceGrpc.getReloadAnalyzersMethod(),
                TIMEOUT);
        return RestResponse.object(json -> {
            writeShards(result, json);
            json.writeArrayPropertyStart("successful_refresh_details");
            for (IndexMetadata index : indices) {
                String name = index.getName();
                if (result.failures().stream()
                        .noneMatch(failure -> failure.shard().getIndexName().equals(name))) {
                    json.writeStartObject()
                            .writeStringProperty("index", name)
                            .writeArrayPropertyStart("refreshed_analyzers");
                    result.reloadedAnalyzers().getOrDefault(name, Set.of()).forEach(json::writeString);
                    json.writeEndArray().writeEndObject();
                }
            }
            json.writeEndArray();
        });
    }

    private RestResponse forceMerge(RestRequest request) {
        int segments = Math.max(0, request.get(MAX_NUM_SEGMENTS, 0));
        boolean expunge = request.get(ONLY_EXPUNGE_DELETES, false);
        boolean primaryOnly = request.get(PRIMARY_ONLY, false);
        boolean flushes = request.get(FLUSH, true);
        String description = "Force-merge indices " + request.variableList("index") + ", maxSegments["
                + request.get(MAX_NUM_SEGMENTS, -1) + "], onlyExpungeDeletes[" + expunge + "], flush["
                + flushes + "], primaryOnly[" + primaryOnly + "]";
        return tasks.run(request, "indices:admin/forcemerge", description, json -> {}, task -> {
            List<IndexMetadata> indices = resolve(request);
            RestResponse.JsonResponse merged = run(
                    indices,
                    primaryOnly,
                    shards -> ForceMergeRequest.newBuilder()
                            .setUser(CurrentUser.name())
                            .addAllShards(shards)
                            .setMaxNumSegments(segments)
                            .setOnlyExpungeDeletes(expunge)
                            .build(),
                    ShardAdminServiceGrpc.getForceMergeMethod(),
                    MERGE_TIMEOUT);
            if (flushes) {
                // If this fails, the data nodes flush the shards when they are idle.
                run(indices, primaryOnly, ShardBroadcast::request, ShardAdminServiceGrpc.getFlushMethod(), TIMEOUT);
            }
            return merged;
        });
    }

    private List<IndexMetadata> resolve(RestRequest request) {
        return IndexParameters.resolve(request.view(commands.state()), request, IndexParameters.OPEN);
    }

    private RestResponse run(RestRequest request, MethodDescriptor<ShardsRequest, ShardsResponse> method) {
        return run(resolve(request), false, ShardBroadcast::request, method, TIMEOUT);
    }

    private <Q> RestResponse.JsonResponse run(
            List<IndexMetadata> indices,
            boolean primaryOnly,
            Function<List<ShardId>, Q> message,
            MethodDescriptor<Q, ShardsResponse> method,
            Duration timeout) {
        ShardBroadcast.Result result = broadcast.run(
                commands.state(), indices, primaryOnly ? Copies.PRIMARIES : Copies.ACTIVE, message, method, timeout);
        return RestResponse.object(json -> writeShards(result, json));
    }

    /** Segments need no upgrade: the engine reads only its own format, and merges write it. */
    private RestResponse upgrade(RestRequest request) {
        List<IndexMetadata> indices = resolve(request);
        int shards = indices.stream().mapToInt(IndexMetadata::getNumberOfShards).sum();
        return RestResponse.object(json -> {
            writeShards(new ShardBroadcast.Result(shards, shards, List.of()), json);
            JsonMembers.writeByKey(json, "upgraded_indices", indices, IndexMetadata::getName, index -> {
                json.writeStringProperty("upgrade_version", SettingsWriter.CREATED_VERSION);
                json.writeStringProperty(
                        "oldest_lucene_segment_version", BuildVersion.CURRENT.replace("-SNAPSHOT", ""));
            });
        });
    }

    private static void writeShards(ShardBroadcast.Result result, JsonGenerator json) {
        json.writeObjectPropertyStart("_shards");
        json.writeNumberProperty("total", result.total());
        json.writeNumberProperty("successful", result.successful());
        json.writeNumberProperty("failed", result.failures().size());
        if (!result.failures().isEmpty()) {
            JsonMembers.writeObjects(json, "failures", result.failures(), failure -> {
                json.writeNumberProperty("shard", failure.shard().getNumber());
                json.writeStringProperty("index", failure.shard().getIndexName());
                json.writeStringProperty("node", failure.nodeId());
                json.writeStringProperty("status", "INTERNAL_SERVER_ERROR");
                JsonMembers.writeObject(json, "reason", () -> RestErrors.writeFailure(failure.failure(), json));
            });
        }
        json.writeEndObject();
    }
}
