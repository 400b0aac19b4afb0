package io.diagon.coordinator.api.sql;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.ShardReaders;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchSlice;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.http.GlobalParameters;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.search.SearchBody;
import io.diagon.sql.export.Export;
import io.diagon.sql.export.ExportFormat;
import io.diagon.sql.search.ShardScan;
import io.diagon.text.LowerCase;
import java.util.List;
import org.springframework.stereotype.Component;

/** {@code _export} streams all matches of a query. It reads fields as SQL does. */
@Component
final class ExportEndpoint implements RestEndpoint {
    private static final String TASK_ACTION = "indices:data/read/export";

    private final ClusterStateWatcher watcher;
    private final Searches searches;
    private final TaskRegistry tasks;
    private final RequestBreaker breaker;

    ExportEndpoint(ClusterStateWatcher watcher, Searches searches, TaskRegistry tasks, RequestBreaker breaker) {
        this.watcher = watcher;
        this.searches = searches;
        this.tasks = tasks;
        this.breaker = breaker;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of("/_export", "/{index}/_export")) {
            routes.getOrPost(path, Action.SEARCH, this::export, IndexParameters.OPTIONS);
        }
    }

    private record Source(Json json) implements SearchSource {
        @Override
        public void writeTo(SearchBody.Builder body, QueryContext context) {
            body.getShardBuilder().setSize(0);
            json.find("pit").ifPresent(pit -> SearchBodyParser.readMember("pit", pit, body, context));
            json.find("query").ifPresent(query -> SearchBodyParser.parseQuery(query, body, context));
            if (body.hasFusion() || body.getFetch().getInnerHitsCount() > 0) {
                throw SearchException.invalid("an export supports neither [hybrid] nor [inner_hits]");
            }
        }

        @Override
        public boolean hasPointInTime() {
            return json.find("pit").isPresent();
        }
    }

    private RestResponse export(RestRequest request) {
        ExportFormat format = format(request.get(GlobalParameters.FORMAT, "arrow"));
        Json body = request.optionalJson();
        body.allowOnly("export", "query", "fields", "arrays", "size", "pit", "slice");
        SearchSlice slice = slice(body);
        String indices = request.variable("index", "");
        SearchOptions options = UserCluster.OPTIONS.withIndices(IndexParameters.read(request, IndexOptions.SEARCH));
        Task task = tasks.register(
                TASK_ACTION,
                () -> "indices[" + indices + "], source[" + request.body().toStringUtf8() + "]",
                request.memory(),
                null);
        SearchRequest search = searches.prepare(request.newCaller(), indices, new Source(body), options)
                .withCancellation(task.cancellation());
        ShardReaders readers = searches.openReaders(search);
        ExportPages pages = new ExportPages(search, readers, request.view(watcher.current()), task, breaker);
        request.memory().onClose(pages::close);
        Export export = new Export(format, body, pages.indices(), search.access()::masksFields, request.memory());
        List<ShardScan.Shard> shards = pages.select(slice);
        long count = pages.count(export.limit());
        return new RestResponse.StreamResponse(task::isCancelled, out -> {
            format.headers(count).forEach(out::header);
            export.send(shards, count, out::send);
        });
    }

    private static ExportFormat format(String name) {
        return switch (LowerCase.of(name)) {
            case "arrow" -> ExportFormat.ARROW;
            case "ndjson", "json" -> ExportFormat.NDJSON; // the header Accept arrives as json
            default -> throw SearchException.invalid("[format] must be arrow or ndjson [" + name + "]");
        };
    }

    private static SearchSlice slice(Json body) {
        Json slice = body.find("slice").orElse(null);
        if (slice == null) {
            return new SearchSlice(0, 1, "");
        } else if (body.find("pit").isEmpty()) {
            throw SearchException.invalid("[slice] needs a [pit], so that all slices divide the same documents");
        }
        slice.allowOnly("slice", "id", "max");
        int max = slice.required("max").asIntAtLeast(1, "[max] must be positive");
        return new SearchSlice(
                slice.required("id").asIntBetween(0, max - 1, "[id] must be from 0 to [max] - 1"), max, "");
    }
}
