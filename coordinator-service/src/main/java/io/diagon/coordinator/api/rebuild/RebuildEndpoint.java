package io.diagon.coordinator.api.rebuild;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Replacements;
import io.diagon.coordinator.api.tasks.TaskRunner;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.mapping.MappingWriter;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.IngestPipelines;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.lifecycle.Rebuild;
import io.diagon.protocol.lifecycle.RebuildProgress;
import io.diagon.protocol.lifecycle.RebuildReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/** Starts, shows, switches and cancels rebuilds. {@link RebuildJobs} does their work. */
@Component
final class RebuildEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> DRY_RUN = Parameter.flag("dry_run");
    private static final String PATH = "/{index}/_rebuild";
    private static final Duration MASTER_TIMEOUT = Duration.ofSeconds(30);

    /** Documents may add fields while the request edits the mapping. */
    private static final int ATTEMPTS = 10;

    private final IndexCommands commands;
    private final TaskRunner tasks;
    private final RebuildJobs jobs;
    private final IngestPipelines pipelines;

    RebuildEndpoint(IndexCommands commands, TaskRunner tasks, RebuildJobs jobs, IngestPipelines pipelines) {
        this.commands = commands;
        this.tasks = tasks;
        this.jobs = jobs;
        this.pipelines = pipelines;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post(
                PATH,
                Action.REBUILD,
                this::rebuild,
                DRY_RUN,
                TaskRunner.WAIT_FOR_COMPLETION,
                TaskRunner.REQUESTS_PER_SECOND);
        routes.get(PATH, Action.REBUILD, this::show);
        routes.delete(PATH, Action.REBUILD, request -> tell(request, report -> report.setFailure("it was cancelled")));
        routes.post(PATH + "/_switch", Action.REBUILD, this::switchOver, TaskRunner.WAIT_FOR_COMPLETION);
        routes.post(PATH + "/_rethrottle", Action.REBUILD, this::rethrottle, TaskRunner.REQUESTS_PER_SECOND);
    }

    /** The status quotes values of documents. */
    private List<IndexMetadata> indices(RestRequest request) {
        List<IndexMetadata> indices =
                IndexResolver.resolve(request.view(commands.state()), request.variable("index"), IndexOptions.SEARCH)
                        .stream()
                        .map(ResolvedIndex::index)
                        .toList();
        if (indices.isEmpty()) {
            throw SearchException.noSuchIndex(request.variable("index"));
        }
        indices.forEach(index -> request.access().require(Action.SEARCH, index));
        return indices;
    }

    private RestResponse rebuild(RestRequest request) {
        Json body = request.optionalJson();
        FeatureLevels.requireReached(commands.state().featureLevel(), FeatureLevels.VERSION_1_1, "_rebuild");
        StoredCode pipeline = commands.state().code(StoredCode.Kind.INGEST_PIPELINE, body.textOr("pipeline", ""));
        RebuildRequest wanted = RebuildRequest.parse(
                body,
                pipeline == null ? ByteString.EMPTY : pipeline.getDefinition(),
                request.get(DRY_RUN, false),
                request.get(TaskRunner.REQUESTS_PER_SECOND, Double.POSITIVE_INFINITY));
        Rebuild rebuild = wanted.rebuild();
        List<IndexMetadata> indices = indices(request);
        if (indices.size() > 1 && (rebuild.getIsDryRun() || rebuild.getIsManual())) {
            throw SearchException.invalid("a dry run and a manual switch take one index");
        }
        if (!rebuild.getPipeline().isEmpty()) {
            var _ = pipelines.get(rebuild.getPipeline());
        }
        indices.stream()
                .filter(index -> !wanted.hasRebuilt(index))
                .forEach(index -> MappingEdit.apply(index.getMapping(), wanted.mappings()));
        Access access = request.access();
        IndexMetadata first = start(indices.getFirst().getName(), wanted, access);
        if (rebuild.getIsDryRun()) {
            return dryRun(first, wanted);
        }
        return asTask(request, task -> {
            List<RebuildStatus> results = new ArrayList<>(List.of(await(first, task)));
            indices.stream()
                    .skip(1)
                    .map(IndexMetadata::getName)
                    .filter(name -> commands.state().indices().containsKey(name))
                    .forEach(name -> results.add(await(start(name, wanted, access.renewed()), task)));
            return results;
        });
    }

    private RestResponse asTask(RestRequest request, Function<Task, List<RebuildStatus>> work) {
        return tasks.run(
                request,
                Action.REBUILD.permission(),
                "rebuild of [" + request.variable("index") + "]",
                _ -> {},
                task -> response(work.apply(task)));
    }

    private static RestResponse.JsonResponse response(List<RebuildStatus> statuses) {
        return RestResponse.object(json -> JsonMembers.writeArray(json, "rebuilds", statuses, status -> {
            status.write(json.writeStartObject());
            json.writeEndObject();
        }));
    }

    /** Returns the source with its rebuild. A pipeline changes documents, so it needs the permission to write them. */
    private IndexMetadata start(String name, RebuildRequest wanted, Access access) {
        for (int attempt = 1; ; attempt++) {
            IndexMetadata source = Optional.ofNullable(
                            commands.state().indices().get(name))
                    .orElseThrow(() -> SearchException.noSuchIndex(name));
            Stream.of(Action.REBUILD, Action.SEARCH, Action.PUT_MAPPING, Action.PUT_SETTINGS, Action.INDEX)
                    .forEach(action -> access.require(action, source));
            IndexBlocks.check(commands.state(), source, IndexBlocks.Level.METADATA);
            IndexBlocks.check(commands.state(), source, IndexBlocks.Level.READ);
            try {
                if (!wanted.runsOn(source) && !wanted.hasRebuilt(source)) {
                    commands.as(access).execute(wanted.toCommand(source), MASTER_TIMEOUT);
                }
                return commands.state()
                        .indexByUuid(source.getUuid())
                        .orElseThrow(() -> SearchException.noSuchIndex(name));
            } catch (SearchException failure) {
                if (failure.code() != ErrorCode.VERSION_CONFLICT || attempt == ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }

    /** The end of the request or of its task ends only this wait. */
    private RebuildStatus await(IndexMetadata source, Task task) {
        Function<ClusterState, Optional<RebuildStatus>> status =
                state -> state.indexByUuid(source.getUuid()).flatMap(RebuildStatus::of);
        while (!commands.await(
                state -> status.apply(state).filter(RebuildStatus::isBusy).isEmpty(), Duration.ofSeconds(1))) {
            if (task.cancellation().isCancelled()) {
                throw new SearchException(ErrorCode.TASK_CANCELLED, "the rebuild goes on without this task");
            }
        }
        RebuildStatus last =
                status.apply(commands.state()).orElseThrow(() -> SearchException.noSuchIndex(source.getName()));
        last.requireSuccess();
        return last;
    }

    private RestResponse dryRun(IndexMetadata source, RebuildRequest wanted) {
        RebuildRun.Sample sample;
        try {
            sample = jobs.newRun(source).sample();
        } finally {
            RebuildRun.send(commands, RebuildRun.report(source).setFailure(""));
        }
        RebuildProgress progress = sample.progress();
        double scale = (double) progress.getTotalDocuments() / Math.max(1, progress.getCopiedDocuments());
        List<String> warnings = wanted.warnings(commands.state(), source, sample.target());
        return RestResponse.object(json -> {
            json.writeStringProperty("index", source.getName());
            MappingWriter.write(sample.target().getMapping(), json.writeName("mappings"));
            json.writeNumberProperty("total_documents", progress.getTotalDocuments());
            json.writeNumberProperty("sampled_documents", progress.getCopiedDocuments());
            json.writeNumberProperty("estimated_size_in_bytes", (long)
                    (scale * sample.storeBytes() * (1 + sample.target().getNumberOfReplicas())));
            json.writeNumberProperty("estimated_time_in_millis", (long) (scale * progress.getCopyMillis()));
            RebuildStatus.writeRejected(progress, json);
            JsonMembers.writeTexts(json, "warnings", warnings);
        });
    }

    private RestResponse show(RestRequest request) {
        return response(indices(request).stream()
                .flatMap(index -> RebuildStatus.of(index).stream())
                .toList());
    }

    /** Sends a step to the running rebuilds of the indices. Fails with status 404 if there is none. */
    private List<IndexMetadata> send(RestRequest request, UnaryOperator<RebuildReport.Builder> step) {
        List<IndexMetadata> running = indices(request).stream()
                .filter(index -> Replacements.runningRebuild(index).isPresent())
                .toList();
        if (running.isEmpty()) {
            throw new SearchException(
                    ErrorCode.RESOURCE_NOT_FOUND, "no rebuild is running [" + request.variable("index") + "]");
        }
        running.forEach(index -> RebuildRun.send(commands, step.apply(RebuildRun.report(index))));
        return running;
    }

    private RestResponse tell(RestRequest request, UnaryOperator<RebuildReport.Builder> step) {
        send(request, step);
        return RestResponse.acknowledged(true);
    }

    private RestResponse rethrottle(RestRequest request) {
        double perSecond = request.find(TaskRunner.REQUESTS_PER_SECOND)
                .orElseThrow(() -> SearchException.invalid("[requests_per_second] is a required parameter"));
        return tell(request, report -> report.setRequestsPerSecond(RebuildRequest.limit(perSecond)));
    }

    private RestResponse switchOver(RestRequest request) {
        List<IndexMetadata> running = send(request, report -> report.setAllowSwitch(true));
        return asTask(
                request,
                task -> running.stream().map(source -> await(source, task)).toList());
    }
}
