package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.core.search.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.SearchPhaseException;
import io.diagon.coordinator.core.search.SearchRequest;
import io.diagon.coordinator.core.search.SearchService;
import io.diagon.coordinator.core.search.SourceFiltering;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.Queries;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.IdsQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.SearchBody;
import java.util.List;
import java.util.Set;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _explain}: how a query scores one document. Searches for the document, and lets the fetch explain the query. */
@Component
final class ExplainEndpoint implements RestEndpoint {
    private static final String PARAMETERS =
            "q,df,default_operator,analyzer,analyze_wildcard,lenient,routing,preference"
                    + ",_source,_source_includes,_source_excludes";

    private final ClusterStateWatcher watcher;
    private final SearchRequestBuilder requests;
    private final SearchService service;

    ExplainEndpoint(ClusterStateWatcher watcher, SearchService service, SearchRequestBuilder requests) {
        this.watcher = watcher;
        this.requests = requests;
        this.service = service;
    }

    @Override
    public void register(RestRoutes routes) {
        for (RestMethod method : List.of(RestMethod.GET, RestMethod.POST)) {
            routes.on(method, "/{index}/_explain/{id}", Action.EXPLAIN, this::explain, PARAMETERS);
        }
    }

    private RestResponse explain(RestRequest request) {
        Json body = request.hasBody() ? request.json() : null;
        if (body != null) {
            body.members().forEach((name, value) -> {
                if (!name.equals("query")) {
                    throw value.error(ErrorCode.PARSING, "request does not support [" + name + "]");
                }
            });
        }
        if (!request.has("q") && (body == null || !body.members().containsKey("query"))) {
            throw SearchException.validation(List.of("query is missing"));
        }
        String index = request.variable("index");
        String id = request.variable("id");
        SearchRequest parsed = requests.build(
                request.access(),
                SearchParameters.withoutPipeline(index, request.parameters()),
                body,
                System.nanoTime(),
                request.memory());
        WriteTarget target = WriteTarget.ofSingleIndex(request.view(watcher.current()), index);
        String routing = request.parameter("routing", target.routing());
        target.shard(id, routing); // fails if the index requires a routing
        SearchBody.Builder search = parsed.body().toBuilder();
        Query query = search.getShard().getQuery();
        for (Query filter : parsed.targets().getFirst().filters()) {
            query = Queries.filtered(query, filter);
        }
        search.getFetchBuilder().setExplain(true).setExplainedQuery(query).setSeqNoAndPrimaryTerm(true);
        search.getShardBuilder()
                .setQuery(Query.newBuilder().setIds(IdsQuery.newBuilder().addIds(id)))
                .setSize(1);
        SearchRequest found = new SearchRequest(
                request.access(),
                List.of(new SearchRequest.Target(target.index(), List.of(), Set.of(routing.isEmpty() ? id : routing))),
                search.build(),
                parsed.preference(),
                false,
                false,
                null,
                parsed.nanoTime(),
                request.memory());
        List<SearchHit> hits = search(found);
        boolean returnsDocument =
                request.has("_source") || request.has("_source_includes") || request.has("_source_excludes");
        return RestResponse.object(hits.isEmpty() ? 404 : 200, json -> {
            json.writeStringProperty("_index", target.index().getName());
            json.writeStringProperty("_id", id);
            if (hits.isEmpty()) {
                json.writeBooleanProperty("matched", false);
                return;
            }
            FetchedDocument document = hits.getFirst().document();
            json.writeBooleanProperty("matched", document.getExplanation().getMatch());
            json.writeName("explanation");
            ExplanationWriter.write(document.getExplanation(), json);
            if (returnsDocument) {
                writeDocument(document, search, json);
            }
        });
    }

    private List<SearchHit> search(SearchRequest request) {
        try {
            return service.search(request).hits().hits();
        } catch (SearchPhaseException failed) {
            throw failed.ofOnlyShard();
        }
    }

    private static void writeDocument(FetchedDocument document, SearchBody.Builder search, JsonGenerator json) {
        json.writeObjectPropertyStart("get");
        json.writeNumberProperty("_seq_no", document.getSeqNo());
        json.writeNumberProperty("_primary_term", document.getPrimaryTerm());
        json.writeBooleanProperty("found", true);
        if (search.getFetch().getSource() && !document.getSource().isEmpty()) {
            json.writeName("_source");
            RawJson.write(json, new SourceFiltering(search.getSource()).apply(document.getSource()));
        }
        json.writeEndObject();
    }
}
