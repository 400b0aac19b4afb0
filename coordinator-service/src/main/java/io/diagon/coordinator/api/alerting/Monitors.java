package io.diagon.coordinator.api.alerting;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.core.jobs.JobStates;
import io.diagon.coordinator.core.jobs.JobTurns;
import io.diagon.coordinator.core.notifications.Channels;
import io.diagon.coordinator.core.search.NewDocuments;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.jobs.IndexPosition;
import io.diagon.protocol.jobs.MonitorProgress;
import io.diagon.protocol.jobs.ScanProgress;
import io.diagon.protocol.script.Script;
import io.diagon.script.ScriptThreads;
import io.diagon.settings.AlertingSettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Checks and stores monitors. All methods block. Thread-safe. */
@Component
final class Monitors {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String RBAC_ROLES = "rbac_roles";

    private final IndexCommands commands;
    private final Searches searches;
    private final JobStates states;
    private final Channels channels;
    private final Secrets secrets;
    private final ScriptThreads threads;
    private final LocalRequests requests;
    private final InstantSource clock;

    Monitors(
            IndexCommands commands,
            Searches searches,
            JobStates states,
            Channels channels,
            Secrets secrets,
            ScriptThreads threads,
            LocalRequests requests,
            InstantSource clock) {
        this.commands = commands;
        this.searches = searches;
        this.states = states;
        this.channels = channels;
        this.secrets = secrets;
        this.threads = threads;
        this.requests = requests;
        this.clock = clock;
    }

    /** Whether users see only what they share a backend role with. */
    boolean isFiltered() {
        return AlertingSettings.FILTERS_MONITORS.in(commands.state().settings());
    }

    Optional<StoredMonitor> find(String id) {
        return Optional.ofNullable(commands.state().objects().value(StoredMonitor.KIND, id, Resource.class))
                .map(StoredMonitor::of);
    }

    /** Fails with {@code RESOURCE_NOT_FOUND} if the monitor is missing or hidden. */
    StoredMonitor get(String id, Access access) {
        return find(id).filter(stored -> !isFiltered() || access.sharesBackendRole(stored.backendRoles()))
                .orElseThrow(() -> new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "Monitor not found [" + id + "]"));
    }

    /** The monitor in the path. The routes of workflows find no monitor, because they have other permissions. */
    StoredMonitor named(RestRequest request, boolean onlyWorkflows) {
        StoredMonitor stored = get(request.variable("id"), request.access());
        if (onlyWorkflows && !stored.monitor().isWorkflow()) {
            throw new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "Workflow not found [" + stored.id() + "]");
        }
        return stored;
    }

    /** Fails with status 400 unless the user may run this monitor in a workflow. */
    StoredMonitor delegate(String id, Access access) {
        access.require(Action.GET_MONITOR);
        StoredMonitor delegate;
        try {
            delegate = get(id, access);
        } catch (SearchException missing) {
            throw SearchException.invalid("a delegate is missing [" + id + "]", missing);
        }
        if (delegate.monitor().isWorkflow()
                || delegate.monitor().triggers().stream().anyMatch(trigger -> trigger.forMillis() > 0)) {
            throw SearchException.invalid(
                    "a delegate must not be a workflow, or have a trigger with [for] [" + id + "]");
        }
        return delegate;
    }

    /** The ids of the workflows that have this delegate. */
    List<String> workflowsOf(String id) {
        return all().stream()
                .map(StoredMonitor::of)
                .filter(each ->
                        each.monitor().input() instanceof MonitorInput.Delegates(List<String> ids) && ids.contains(id))
                .map(StoredMonitor::id)
                .toList();
    }

    List<Resource> all() {
        return commands.state().objects().values(StoredMonitor.KIND, Resource.class);
    }

    /** Parses the body of a request as the monitor of its user, and checks its scripts, templates and channels. */
    StoredMonitor parse(RestRequest request, String id, @Nullable StoredMonitor old, boolean isWorkflow) {
        Identity user = request.access().user();
        Json body = request.json();

        Monitor given = Monitor.parse(body.with(RBAC_ROLES, null)
                .with("workflow_type", isWorkflow ? body.find("workflow_type").orElse(Json.of("composite")) : null));
        if (old != null && old.monitor().isWorkflow() != isWorkflow) {
            throw body.invalid("a monitor cannot become a workflow, nor the reverse");
        }
        Json now = Json.of(clock.millis());
        Json since =
                old != null && old.monitor().isEnabled() ? old.monitor().json().at("enabled_time") : now;
        Json json = given.json()
                .with("enabled_time", given.isEnabled() ? since : Json.scalar(Json.Kind.NULL, "null"))
                .with("last_update_time", now)
                .with(
                        "user",
                        Json.of(user.name())
                                .under("name")
                                .with("backend_roles", texts(backendRoles(body, old, request.access())))
                                .with("roles", texts(user.roles()))
                                .with(
                                        "custom_attribute_names",
                                        texts(user.attributes().keySet())));
        Monitor.each("triggers", given.triggers(), trigger -> check(trigger, given, request.access()));
        // A new schedule has no missed periods.
        long sinceMillis = old != null
                        && old.monitor().isEnabled()
                        && old.monitor().json().at("schedule").isSameAs(json.at("schedule"))
                ? old.sinceMillis()
                : now.asLong();
        return StoredMonitor.of(id, old == null ? 0 : old.revision(), json, sinceMillis, user, secrets);
    }

    private static Json texts(Collection<String> texts) {
        return Json.array(texts.stream().map(Json::of).toList());
    }

    /** An editor changes only the roles that are their own, unless they may read everything. */
    private Set<String> backendRoles(Json body, @Nullable StoredMonitor old, Access access) {
        access.checkBackendRoles(isFiltered());
        Set<String> roles = new TreeSet<>(old == null ? access.user().backendRoles() : old.backendRoles());
        body.find(RBAC_ROLES).map(Json::asTexts).ifPresent(wanted -> {
            Predicate<String> isOwn = role -> access.sharesBackendRole(List.of(role));
            if (!wanted.stream().allMatch(isOwn) || !access.sharesBackendRole(wanted)) {
                throw new SearchException(ErrorCode.FORBIDDEN, "[rbac_roles] must be some backend roles of the user");
            }
            roles.removeIf(isOwn);
            roles.addAll(wanted);
        });
        return roles;
    }

    private Trigger check(Trigger trigger, Monitor monitor, Access access) {
        Script script =
                switch (trigger.condition()) {
                    case Trigger.OnResult onResult -> onResult.script();
                    case BucketCondition buckets ->
                        Monitor.at(
                                        "condition",
                                        () -> buckets.check(((MonitorInput.Search) monitor.input())
                                                .bodyOf(new JobKind.Period(0, 0))))
                                .script();
                    case Trigger.OnQueries(TermExpression expression) ->
                        Monitor.at(
                                        "condition",
                                        () -> expression.check(
                                                DocumentInput.termsOf(((DocumentInput) monitor.input()).queries())))
                                .script();
                    case Trigger.OnMonitors(TermExpression expression) ->
                        Monitor.at(
                                        "condition",
                                        () -> expression.check(term -> ((MonitorInput.Delegates) monitor.input())
                                                .ids()
                                                .contains(term.value())))
                                .script();
                    case Trigger.OnRows _, Trigger.OnRowCount _ -> null;
                };
        if (script != null) {
            Monitor.at("condition.script", () -> threads.call(scripts -> scripts.compile(script)));
        }
        Monitor.each("actions", trigger.actions(), action -> {
            channels.checkUse(action.channel(), access);
            if (action.showsDocuments(commands.state()) && !(monitor.input() instanceof DocumentInput)) {
                throw new SearchException(
                        ErrorCode.UNSUPPORTED_OPERATION, "only a document monitor has [sample_documents]");
            }
            return action;
        });
        return trigger;
    }

    /** Returns the monitor with its new revision. Fails with {@code VERSION_CONFLICT} if it has changed meanwhile. */
    StoredMonitor put(StoredMonitor stored, RestRequest request) {
        int limit = AlertingSettings.MAX_MONITORS.in(commands.state().settings());
        if (stored.revision() == 0 && all().size() >= limit) {
            throw SearchException.invalid("the cluster has the most monitors that ["
                    + AlertingSettings.MAX_MONITORS.name() + "] allows [" + limit + "]");
        }
        FeatureLevels.requireReached(commands.state().featureLevel(), FeatureLevels.VERSION_1_1, StoredMonitor.KIND);
        Map<String, ScanProgress> starts = new HashMap<>();
        if (stored.monitor().isEnabled()) { // so a broken monitor can be disabled
            tryInput(stored, request, starts);
        }
        store(stored.resource().toBuilder());
        if (!starts.isEmpty()) {
            begin(stored, starts);
        }
        return StoredMonitor.of(
                stored.resource().toBuilder().setRevision(stored.revision() + 1).build());
    }

    /** A document monitor finds what is written after its start. An edit keeps the positions in its old indices. */
    private void begin(StoredMonitor stored, Map<String, ScanProgress> starts) {
        boolean isNew = stored.monitor()
                .json()
                .at("enabled_time")
                .isSameAs(stored.monitor().json().at("last_update_time"));
        ClusterState cluster = commands.state();
        states.update(stored.job(), state -> {
            MonitorProgress.Builder progress = MonitorRun.progressOf(state).toBuilder();
            starts.forEach((id, start) -> {
                Map<String, IndexPosition> positions = new TreeMap<>(
                        NewDocuments.Positions.of(start.getPositionsList()).byName());
                if (!isNew && progress.containsScans(id)) {
                    positions.putAll(NewDocuments.Positions.of(
                                    progress.getScansOrThrow(id).getPositionsList())
                            .byName());
                }
                progress.putScans(
                        id,
                        ScanProgress.newBuilder()
                                .addAllPositions(positions.values())
                                .build());
            });
            return JobTurns.withRevision(state, stored.revision() + 1, cluster)
                    .setProgress(progress.build().toByteString())
                    .build();
        });
    }

    /**
     * Refuses a malformed or forbidden input. An index may be missing or unavailable now.
     *
     * @param starts gets the present positions of each document monitor
     */
    private void tryInput(StoredMonitor stored, RestRequest request, Map<String, ScanProgress> starts) {
        if (stored.monitor().input() instanceof MonitorInput.Delegates(List<String> ids)) {
            ids.forEach(id -> tryInput(delegate(id, request.access()), request, starts));
            return;
        }
        long now = clock.millis();
        JobKind.Period period = new JobKind.Period(stored.schedule().startOf(now), now);
        var reading = new MonitorInput.Reading(requests, request.access(), request.memory(), period);
        try {
            if (stored.monitor().input() instanceof DocumentInput input) {
                Monitor.at("inputs[0]", () -> tryQueries(input, request))
                        .ifPresent(start -> starts.put(stored.id(), start));
                return;
            }
            Monitor.at(
                    "inputs[0]",
                    () -> stored.monitor().input() instanceof MonitorInput.Search search
                            ? search.search(reading, search.bodyOf(period), true)
                            : ((MonitorInput.Request) stored.monitor().input()).read(reading));
            if (stored.monitor().input() instanceof MonitorInput.Ppl(String query)) {
                Monitor.each(
                        "triggers",
                        stored.monitor().triggers(),
                        trigger -> trigger.condition() instanceof Trigger.OnRows(String where)
                                ? new MonitorInput.Ppl(query + " | " + where).read(reading)
                                : Map.of());
            }
        } catch (SearchException failure) {
            if (failure.code().status() == 400 || failure.code() == ErrorCode.FORBIDDEN) {
                throw failure;
            }
        }
    }

    private Optional<ScanProgress> tryQueries(DocumentInput input, RestRequest request) {
        request.access().require(Action.SEARCH);
        Caller caller = Caller.ofTask(request.access().to(Action.SEARCH), request.memory());
        DocumentScan.check(searches, input, caller);
        try (DocumentScan scan = new DocumentScan(searches, input, caller, List.of(), true)) {
            return Optional.of(scan.start(0));
        } catch (SearchPhaseException unavailable) {
            return Optional.empty();
        }
    }

    /** The owner of its job then ends its alerts, and delivers its last messages. */
    void delete(StoredMonitor stored) {
        store(stored.resource().toBuilder().clearDefinition());
    }

    private void store(Resource.Builder resource) {
        commands.execute(ClusterCommand.newBuilder().setPutResource(resource), TIMEOUT);
    }
}
