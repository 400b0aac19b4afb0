package io.diagon.coordinator.api.search;

import static io.diagon.error.SearchException.invalid;

import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestResponse.JsonResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.ShardFailureWriter;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.tracing.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.springframework.stereotype.Component;

/** {@code _msearch} and {@code _msearch/template}: several searches in one request. */
@Component
class MultiSearchEndpoint implements RestEndpoint {
    private static final Parameter<Long> MAX_CONCURRENT_SEARCHES = Parameter.number("max_concurrent_searches");

    private static final int MAX_SEARCHES = 10_000;
    private static final long CONCURRENT_SEARCHES = 8;

    private final CrossClusterSearches clusters;
    private final Searches searches;
    private final TaskRegistry tasks;
    private final SearchTemplates templates;
    private final ExecutorService executor = CurrentUser.threadPerTask();

    MultiSearchEndpoint(
            Searches searches, TaskRegistry tasks, SearchTemplates templates, CrossClusterSearches clusters) {
        this.clusters = clusters;
        this.templates = templates;
        this.tasks = tasks;
        this.searches = searches;
    }

    @Override
    public void register(RestRoutes routes) {
        ParameterSet parameters = ParameterSet.of(
                SearchParameters.SHARED, SearchParameters.ROUTING, IndexParameters.OPTIONS, MAX_CONCURRENT_SEARCHES);
        for (String path : List.of("/_msearch", "/{index}/_msearch")) {
            routes.getOrPost(path, Action.MULTI_SEARCH, request -> search(request, false), parameters);
            routes.getOrPost(path + "/template", Action.MULTI_SEARCH, request -> search(request, true), parameters);
        }
    }

    private RestResponse search(RestRequest request, boolean areTemplates) {
        long start = System.nanoTime();
        request.memory().add(request.body().size(), "<request_body>");
        List<MultiSearchParser.Search> lines = MultiSearchParser.parse(
                request.body().toByteArray(),
                request.variable("index", ""),
                request.parameters(),
                areTemplates,
                request.memory());
        if (lines.isEmpty()) {
            throw SearchException.validation("no requests added");
        }
        if (lines.size() > MAX_SEARCHES) {
            throw invalid("too many searches in one request [" + lines.size() + "]");
        }
        long concurrent = Math.min(request.get(MAX_CONCURRENT_SEARCHES, CONCURRENT_SEARCHES), CONCURRENT_SEARCHES);
        if (concurrent < 1) {
            throw invalid("maxConcurrentSearchRequests must be positive");
        }
        Task task = tasks.register(
                "indices:data/read/msearch", () -> "requests[" + lines.size() + "]", request.memory(), null);
        List<JsonResponse> items = run(lines, (int) concurrent, request.access(), task, request.memory());
        return RestResponse.object(json -> {
            json.writeNumberProperty("took", (System.nanoTime() - start) / 1_000_000);
            JsonMembers.writeArray(json, "responses", items, item -> item.body().write(json));
        });
    }

    private List<JsonResponse> run(
            List<MultiSearchParser.Search> lines, int concurrent, Access access, Task task, RequestMemory memory) {
        Semaphore slots = new Semaphore(concurrent);
        List<Future<JsonResponse>> running = new ArrayList<>(lines.size());
        for (MultiSearchParser.Search line : lines) {
            slots.acquireUninterruptibly();
            running.add(executor.submit(Trace.current().bound(() -> {
                RequestMemory part = memory.part();
                try {
                    JsonResponse item = search(line, access, task, part, memory);
                    if (item.status() != 200) {
                        part.close(); // frees its memory for the other searches
                    }
                    return item;
                } finally {
                    slots.release();
                }
            })));
        }
        List<JsonResponse> items = new ArrayList<>(lines.size());
        SearchException invalid = null;
        for (Future<JsonResponse> each : running) {
            try {
                items.add(each.get());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new SearchException(ErrorCode.TASK_CANCELLED, "search was interrupted", interrupted);
            } catch (ExecutionException failure) {
                if (RequestScope.current().explain(Objects.requireNonNull(failure.getCause()))
                        instanceof SearchException known) {
                    invalid = known;
                } else {
                    items.add(RestResponse.error(new SearchException(
                            ErrorCode.INTERNAL, "unexpected failure [" + failure.getCause() + "]", failure)));
                }
            }
        }
        if (invalid != null) {
            throw invalid;
        }
        return items;
    }

    /** @param whole pays for an error, which outlives the memory of its search */
    private JsonResponse search(
            MultiSearchParser.Search line, Access access, Task task, RequestMemory memory, RequestMemory whole) {
        SearchRequest search;
        Caller caller = Caller.of(access, memory, line.body()).withParent(task);
        // The memory of the parsed body is released as soon as the request is built.
        try (RequestMemory tree = memory.part()) {
            Json body = Json.parse(line.body(), tree);
            JsonSearch source = new JsonSearch(line.isTemplate() ? templates.render(body) : body, line.parameters());
            if (source.isRemote(clusters)) {
                return SearchResponseWriter.render(
                        () -> clusters.search(caller, source.toRemote()), line.parameters(), true);
            }
            search = searches.prepare(caller, line.parameters().indices(), source, source.options());
        } catch (SearchException failure) {
            whole.addFailure(failure.toFailure());
            return ShardFailureWriter.ofAllShards(failure)
                    .map(ShardFailureWriter::response)
                    .orElseGet(() -> RestResponse.error(failure));
        }
        line.parameters().requireExactTotal(search.body());
        try {
            SearchResponseWriter.Style style = line.parameters().style("");
            return SearchResponseWriter.render(searches.start(search).finish(), style, true);
        } catch (SearchPhaseException failure) {
            failure.failures().forEach(ofShard -> whole.addFailure(ofShard.failure()));
            return ShardFailureWriter.response(failure);
        } catch (SearchException failure) {
            whole.addFailure(failure.toFailure());
            return RestResponse.error(failure);
        }
    }
}
