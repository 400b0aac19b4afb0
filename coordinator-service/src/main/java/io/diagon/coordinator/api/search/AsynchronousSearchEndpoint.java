package io.diagon.coordinator.api.search;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.api.cluster.NodeWriter;
import io.diagon.coordinator.api.tasks.ClusterTasks;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterValues;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.settings.AlertingSettings;
import io.diagon.settings.Setting;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import org.springframework.stereotype.Component;

/** {@code _plugins/_asynchronous_search}. Only the user who has submitted a search finds it. */
@Component
final class AsynchronousSearchEndpoint implements RestEndpoint {
    private static final String PATH = "/_plugins/_asynchronous_search";
    private static final Parameter<String> INDEX = Parameter.text("index");
    private static final Parameter<Duration> WAIT = Parameter.time("wait_for_completion_timeout");
    private static final Parameter<Duration> KEEP_ALIVE = Parameter.time("keep_alive");
    private static final Parameter<Boolean> KEEP_ON_COMPLETION = Parameter.flag("keep_on_completion");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** As in OpenSearch. A node answers for all shards of a call at once, so more would give fewer partial results. */
    private static final int SHARDS_PER_NODE = 5;

    private final AsynchronousSearches searches;
    private final StoredSearches stored;
    private final ClusterTasks tasks;
    private final ClusterStateWatcher watcher;

    private final StatsCollector stats;
    private final InstantSource clock;

    AsynchronousSearchEndpoint(
            AsynchronousSearches searches,
            StoredSearches stored,
            ClusterTasks tasks,
            ClusterStateWatcher watcher,
            StatsCollector stats,
            InstantSource clock) {
        this.searches = searches;
        this.stored = stored;
        this.tasks = tasks;
        this.watcher = watcher;

        this.stats = stats;
        this.clock = clock;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post(
                PATH,
                Action.SUBMIT_ASYNCHRONOUS_SEARCH,
                this::submit,
                SearchParameters.ALL,
                INDEX,
                WAIT,
                KEEP_ALIVE,
                KEEP_ON_COMPLETION);
        routes.get(PATH + "/{id}", Action.GET_ASYNCHRONOUS_SEARCH, this::get, WAIT, KEEP_ALIVE);
        routes.delete(PATH + "/{id}", Action.DELETE_ASYNCHRONOUS_SEARCH, this::delete);
        routes.get(PATH + "/stats", Action.ASYNCHRONOUS_SEARCH_STATS, this::stats);
    }

    private Duration time(
            RestRequest request, Parameter<Duration> parameter, Duration otherwise, Setting<Duration> limit) {
        Duration most = limit.in(watcher.current().settings());
        Duration time = request.get(parameter, Comparators.min(otherwise, most));
        if (time.isNegative() || time.compareTo(most) > 0) {
            throw SearchException.invalid("[" + parameter.name() + "] must be between [0s] and [" + limit.name() + "]");
        }
        return time;
    }

    private Duration keepAlive(RestRequest request) {
        return time(request, KEEP_ALIVE, Duration.ofHours(12), AlertingSettings.MAX_KEEP_ALIVE);
    }

    private RestResponse submit(RestRequest request) {

        if (request.has(SearchParameters.SCROLL)) {
            throw SearchException.invalid("an asynchronous search does not support [scroll]");
        }
        FeatureLevels.requireReached(
                watcher.current().featureLevel(), FeatureLevels.VERSION_1_1, "asynchronous search");
        request.access().require(Action.SEARCH);
        Parameter<Integer> shards = SearchParameters.CONCURRENT_SHARDS;
        ParameterValues values = request.parameters()
                .with(Map.of(shards.name(), Integer.toString(request.get(shards, SHARDS_PER_NODE))));
        String indices = DateMathNames.resolve(request.get(INDEX, ""), clock.millis());
        return RestResponse.object(searches.submit(
                Caller.of(request.access().to(Action.SEARCH), request.memory(), request.body()),
                new JsonSearch(request.hasBody() ? request.json() : null, new SearchParameters(indices, values)),
                new AsynchronousSearches.Options(
                        time(request, WAIT, Duration.ofSeconds(1), AlertingSettings.MAX_WAIT),
                        keepAlive(request),
                        request.get(KEEP_ON_COMPLETION, false)))::write);
    }

    private StoredSearches.Search own(RestRequest request) {
        RequestScope.current().requireWorker();
        String id = request.variable("id");
        return stored.find(id, request.memory())
                .filter(search -> search.owner().equals(request.access().user().principal()))
                .orElseThrow(() -> new SearchException(
                        ErrorCode.RESOURCE_NOT_FOUND,
                        "the asynchronous search is missing or has expired [" + id + "]"));
    }

    private RestResponse get(RestRequest request) {
        long end = clock.millis()
                + time(request, WAIT, Duration.ZERO, AlertingSettings.MAX_WAIT).toMillis();
        StoredSearches.Search search = own(request);
        if (request.has(KEEP_ALIVE)) {
            long expiry = clock.millis() + keepAlive(request).toMillis();
            search = stored.update(search.id(), old -> old.until(expiry), request.memory())
                    .orElse(search);
        }
        if (search.state() == StoredSearches.State.RUNNING) {
            boolean hasTask;
            while ((hasTask = tasks.find(search.taskId()) != null) && clock.millis() < end) {
                RequestScope.current().checkWait();
                Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
            }
            search = own(request); // a task stores its result before it ends
            if (!hasTask && search.state() == StoredSearches.State.RUNNING) {
                search = search.failed(new SearchException(
                        ErrorCode.WORKER_UNAVAILABLE, "the coordinator of the search has ended, or does not answer"));
            }
        }
        return RestResponse.object(search::write);
    }

    /** Its task then finds no document, and cancels the search. */
    private RestResponse delete(RestRequest request) {
        stored.delete(own(request).id());
        return RestResponse.acknowledged(true);
    }

    /** Of this coordinator. */
    private RestResponse stats(RestRequest request) {
        Map<String, Long> counts = searches.counts();
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(watcher.current(), 1, 0, json);
            json.writeObjectPropertyStart("nodes").writeObjectPropertyStart(stats.ownId());
            JsonMembers.writeObject(json, "asynchronous_search_stats", () -> counts.forEach(json::writeNumberProperty));
            json.writeEndObject().writeEndObject();
        });
    }
}
