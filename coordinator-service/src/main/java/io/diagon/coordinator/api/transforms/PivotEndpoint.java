package io.diagon.coordinator.api.transforms;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.jobs.JobRunner;
import io.diagon.coordinator.core.jobs.JobStates;
import io.diagon.coordinator.core.notifications.Channels;
import io.diagon.coordinator.core.search.NewDocuments;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.Revisions;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.template.Template;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.jobs.TransformProgress;
import io.diagon.text.LowerCase;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/**
 * {@code _plugins/_transform} and {@code _plugins/_rollup/jobs}. Responses have the members of a document, because
 * OpenSearch stores these jobs in an index.
 */
@Component
final class PivotEndpoint implements RestEndpoint, ResourceType.Owner {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PREVIEW_SIZE = 10;
    private static final Json NULL = Json.scalar(Json.Kind.NULL, "null");
    private static final Parameter<Boolean> FORCE = Parameter.flag("force");
    private static final Parameter<Long> FROM = Parameter.number("from");
    private static final Parameter<Long> SIZE = Parameter.number("size");
    private static final Parameter<String> SEARCH = Parameter.text("search");
    private static final Parameter<String> SORT_FIELD = Parameter.text("sortField");
    private static final Parameter<String> SORT_DIRECTION = Parameter.text("sortDirection");

    private final PivotRun.Services services;
    private final IndexCommands commands;
    private final JobStates states;
    private final JobRunner runner;
    private final Channels channels;
    private final Secrets secrets;

    PivotEndpoint(
            PivotRun.Services services,
            IndexCommands commands,
            JobStates states,
            JobRunner runner,
            Channels channels,
            Secrets secrets) {
        this.services = services;
        this.commands = commands;
        this.states = states;
        this.runner = runner;
        this.channels = channels;
        this.secrets = secrets;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return Stream.of(PivotKind.values())
                .map(kind -> new ResourceType(kind.plural(), kind.action("PUT"), true))
                .toList();
    }

    @Override
    public void register(RestRoutes routes) {
        for (PivotKind kind : PivotKind.values()) {
            String one = kind.path + "/{id}";
            routes.put(one, kind.action("PUT"), request -> put(kind, request), Revisions.PARAMETERS);
            routes.get(one, kind.action("GET"), request -> respond(200, show(named(kind, request))));
            routes.get(
                    kind.path,
                    kind.action("LIST"),
                    request -> list(kind, request),
                    FROM,
                    SIZE,
                    SEARCH,
                    SORT_FIELD,
                    SORT_DIRECTION);
            routes.post(one + "/_start", kind.action("START"), request -> enable(named(kind, request), true));
            routes.post(one + "/_stop", kind.action("STOP"), request -> enable(named(kind, request), false));
            routes.get(one + "/_explain", kind.action("EXPLAIN"), request -> explain(kind, request));
        }
        routes.delete(PivotKind.TRANSFORM.path + "/{id}", Action.DELETE_TRANSFORM, this::deleteTransforms, FORCE);
        routes.delete(
                PivotKind.ROLLUP.path + "/{id}",
                Action.DELETE_ROLLUP,
                request -> respond(200, delete(named(PivotKind.ROLLUP, request))));
        routes.post(PivotKind.TRANSFORM.path + "/_preview", Action.PREVIEW_TRANSFORM, this::preview);
    }

    private static RestResponse respond(int status, Json body) {
        return RestResponse.json(status, body::writeTo);
    }

    private Optional<StoredPivot> find(PivotKind kind, String id) {
        return Optional.ofNullable(commands.state().objects().value(kind.plural(), id, Resource.class))
                .map(stored -> StoredPivot.of(kind, stored));
    }

    private StoredPivot get(PivotKind kind, String id) {
        return find(kind, id)
                .orElseThrow(() -> new SearchException(
                        ErrorCode.RESOURCE_NOT_FOUND, "the " + kind.label() + " is not found [" + id + "]"));
    }

    private StoredPivot named(PivotKind kind, RestRequest request) {
        return get(kind, request.variable("id"));
    }

    private TransformProgress progressOf(StoredPivot stored) {
        return stored.job().progressIn(states.read(stored.jobId()).state());
    }

    private static PivotJob parse(PivotKind kind, RestRequest request) {
        Json body = request.json().without(List.of("_id", "_version", "_seq_no", "_primary_term"));
        body.allowOnly("request", kind.label());
        return PivotJob.parse(kind, body.required(kind.label()));
    }

    private RestResponse put(PivotKind kind, RestRequest request) {
        String id = request.variable("id");
        FeatureLevels.requireReached(commands.state().featureLevel(), FeatureLevels.VERSION_1_1, kind.plural());
        StoredPivot old = find(kind, id).orElse(null);
        long revision = old == null ? 0 : old.revision();
        Revisions.check(request, id, revision, old != null);
        PivotJob job = parse(kind, request);
        List<String> mutable = List.of("page_size");
        if (old != null
                && !old.job()
                        .pivot()
                        .json()
                        .without(mutable)
                        .isSameAs(job.pivot().json().without(mutable))) {
            throw SearchException.invalid("the indices, the query, the groups and the metrics of a job cannot change");
        }
        GroupSearch search = check(job, old == null && job.isEnabled(), request);
        // An update cannot change the fields, and may disable a broken job. OpenSearch accepts any new rollup.
        if (old == null && job.pivot() instanceof Transform) {
            FieldCheck.run(search);
        }
        long now = services.clock().millis();
        long since = old != null && old.job().isEnabled() ? old.job().enabledMillis() : now;
        job = withStartTime(job, now)
                .enabledSince(job.isEnabled() ? since : 0, now)
                .with(kind.label() + "_id", Json.of(id))
                .with(
                        PivotJob.METADATA_ID,
                        old == null
                                ? Json.of(UUID.randomUUID().toString())
                                : old.job().json().at(PivotJob.METADATA_ID));
        StoredPivot stored = new StoredPivot(id, revision, job, "", "")
                .editedBy(request.access().user(), secrets);
        store(stored.toResource());
        return respond(old == null ? 201 : 200, Revisions.of(id, revision + 1).with(kind.label(), job.json()));
    }

    private static PivotJob withStartTime(PivotJob job, long now) {
        Json interval = job.json().at("schedule", "interval");
        return interval.isObject() && interval.find("start_time").isEmpty()
                ? job.with("schedule", interval.with("start_time", Json.of(now)).under("interval"))
                : job;
    }

    /** @param needsSources whether a transform needs its sources and their fields now */
    private GroupSearch check(PivotJob job, boolean needsSources, RestRequest request) {
        Pivot pivot = job.pivot();
        Access access = request.access().to(Action.SEARCH);
        access.require(Action.SEARCH);
        var search = new GroupSearch(
                services.searches(),
                pivot,
                Caller.ofTask(access, request.memory()),
                NewDocuments.OPTIONS.withIndices(IndexParameters.AVAILABLE));
        SearchRequest parsed = search.of(List.of(pivot.query()), pivot.metrics(), ByteString.EMPTY);
        PivotRun.checkTarget(pivot, parsed.targets(), access, commands.state());
        if (needsSources && pivot instanceof Transform) {
            if (parsed.targets().isEmpty()) {
                throw SearchException.invalid("no index matches [source_index] [" + pivot.source() + "]");
            }
            var _ = pivot.targetDefinition(fieldsOf(parsed));
        }
        job.notice().ifPresent(notice -> {
            channels.checkUse(notice.channel(), access);
            var _ = Template.of(notice.template(), commands.state());
        });
        return search;
    }

    private static SourceFields fieldsOf(SearchRequest search) {
        return new SourceFields(Lists.transform(search.targets(), SearchRequest.Target::index), search.access());
    }

    private RestResponse preview(RestRequest request) {
        PivotJob given = parse(PivotKind.TRANSFORM, request);
        PivotJob job = PivotJob.parse(PivotKind.TRANSFORM, given.json().with("page_size", Json.of(PREVIEW_SIZE)));
        Transform transform = (Transform) job.pivot();
        GroupSearch search = check(job, true, request);
        SearchRequest first = search.of(List.of(transform.query()), transform.metrics(), ByteString.EMPTY);
        List<Json> documents = search.read(services.searches().start(first).finish()).groups().stream()
                .map(group -> transform.valuesOf(group, fieldsOf(first)))
                .toList();
        return respond(200, Json.array(documents).under("documents"));
    }

    private static Json show(StoredPivot stored) {
        return Revisions.of(stored.id(), stored.revision())
                .with(stored.job().kind().label(), stored.job().json());
    }

    private RestResponse list(PivotKind kind, RestRequest request) {
        String field = request.get(SORT_FIELD, kind.label() + "_id")
                .replaceFirst("\\.keyword$", "")
                .replaceFirst(".*\\.", "");
        Comparator<StoredPivot> order = Comparator.<StoredPivot, String>comparing(
                        each -> each.job().json().at(field).asTextOrJson())
                .thenComparing(StoredPivot::id);
        String part = LowerCase.of(request.get(SEARCH, ""));
        List<StoredPivot> all = commands.state().objects().values(kind.plural(), Resource.class).stream()
                .filter(stored -> LowerCase.of(stored.getName()).contains(part))
                .map(stored -> StoredPivot.of(kind, stored))
                .sorted(request.get(SORT_DIRECTION, "asc").equalsIgnoreCase("desc") ? order.reversed() : order)
                .toList();
        List<Json> page = all.stream()
                .skip(Math.max(0, request.get(FROM, 0L)))
                .limit(Math.max(0, request.get(SIZE, 20L)))
                .map(PivotEndpoint::show)
                .toList();
        return respond(200, Json.of(all.size()).under("total_" + kind.plural()).with(kind.plural(), Json.array(page)));
    }

    /** A start repeats a finished or failed job at once. */
    private RestResponse enable(StoredPivot stored, boolean isEnabled) {
        long now = Math.max(services.clock().millis(), stored.job().enabledMillis() + 1);
        if (isEnabled || stored.job().isEnabled()) {
            store(stored.enabledSince(isEnabled ? now : 0, now).toResource());
        }
        return RestResponse.acknowledged(true);
    }

    private RestResponse explain(PivotKind kind, RestRequest request) {
        Map<String, Json> jobs = new LinkedHashMap<>();
        for (String pattern : request.variableList("id")) {
            if (!Wildcards.isPattern(pattern)) {
                jobs.put(pattern, NULL);
            }
            commands.state().objects().values(kind.plural(), Resource.class).stream()
                    .filter(stored -> Wildcards.matches(pattern, stored.getName()))
                    .forEach(stored ->
                            jobs.put(stored.getName(), explain(StoredPivot.of(kind, stored), request.access())));
        }
        return respond(200, Json.object(jobs));
    }

    private Json explain(StoredPivot stored, Access access) {
        PivotJob job = stored.job();
        PivotKind kind = job.kind();
        TransformProgress progress = progressOf(stored);
        if (progress.getUpdatedMillis() == 0) {
            return NULL.under(PivotJob.METADATA_ID).with(kind.label() + "_metadata", NULL);
        }
        boolean isRestarted = job.isEnabled() && progress.getEnabledMillis() != job.enabledMillis();
        boolean hasFailed = !PivotJob.failureOf(progress).isEmpty() && !isRestarted;
        String reason =
                access.maySeeResultsOf(stored.editor()) ? PivotJob.failureOf(progress) : "hidden from this user";
        String status =
                hasFailed ? "failed" : job.isFinished(progress) ? "finished" : job.isEnabled() ? "started" : "stopped";
        Json stats = Json.of(progress.getPages())
                .under("pages_processed")
                .with("documents_processed", Json.of(progress.getReadDocuments()))
                .with(kind.written, Json.of(progress.getWrittenDocuments()))
                .with("index_time_in_millis", Json.of(progress.getWriteMillis()))
                .with("search_time_in_millis", Json.of(progress.getSearchMillis()));
        Json metadata = Json.of(stored.id())
                .under(kind.label() + "_id")
                .with(kind.runTime, Json.of(progress.getUpdatedMillis()))
                .with("status", Json.of(status))
                .with("failure_reason", hasFailed ? Json.of(reason) : null)
                .with("stats", stats)
                .with(
                        "continuous_stats",
                        job.isContinuous() ? Json.of(progress.getPassedMillis()).under("last_timestamp") : null);
        return Json.of(progress.getMetadataId()).under(PivotJob.METADATA_ID).with(kind.label() + "_metadata", metadata);
    }

    private RestResponse deleteTransforms(RestRequest request) {
        long start = services.clock().millis();
        List<StoredPivot> all = request.variableList("id").stream()
                .distinct()
                .map(id -> get(PivotKind.TRANSFORM, id))
                .toList();
        for (StoredPivot each : all) {
            if (each.job().isEnabled()
                    && !request.get(FORCE, false)
                    && !each.job().isFinished(progressOf(each))) {
                throw new SearchException(
                        ErrorCode.VERSION_CONFLICT, "stop the transform first, or use [force] [" + each.id() + "]");
            }
        }
        List<Json> items = all.stream()
                .map(each -> delete(each).with("status", Json.of(200)).under("delete"))
                .toList();
        return respond(
                200,
                Json.of(services.clock().millis() - start)
                        .under("took")
                        .with("errors", Json.of(false))
                        .with("items", Json.array(items)));
    }

    private Json delete(StoredPivot stored) {
        store(stored.toResource().clearDefinition());
        runner.onDeleted(stored.jobId());
        return Revisions.ofDeleted(stored.id(), stored.revision());
    }

    private void store(Resource.Builder resource) {
        commands.execute(ClusterCommand.newBuilder().setPutResource(resource), TIMEOUT);
    }
}
