package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.SourceFiltering;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.QueryStringParameters;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.Queries;
import io.diagon.dsl.format.FieldValueWriter;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.IdsQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.SearchBody;
import java.util.List;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * {@code _explain}: how a query scores one document. Searches for the document, and lets the fetch explain the query.
 */
@Component
final class ExplainEndpoint implements RestEndpoint {
    private static final ParameterSet PARAMETERS = ParameterSet.of(
            QueryStringParameters.ALL,
            SearchParameters.ROUTING,
            SearchParameters.PREFERENCE,
            SearchUrl.SOURCE_FILTER,
            SearchUrl.STORED_FIELDS,
            Parameter.withoutEffect("parent", "Only `routing` selects the shard, as in OpenSearch."));

    private final ClusterStateWatcher watcher;
    private final Searches searches;

    ExplainEndpoint(ClusterStateWatcher watcher, Searches searches) {
        this.watcher = watcher;
        this.searches = searches;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost("/{index}/_explain/{id}", Action.EXPLAIN, this::explain, PARAMETERS);
    }

    private RestResponse explain(RestRequest request) {
        String index = request.variable("index");
        String id = request.variable("id");
        SearchParameters parameters = SearchParameters.of(request);
        JsonSearch source = JsonSearch.ofQuery(request, parameters);
        if (!request.has(QueryStringParameters.QUERY) && !source.has("query")) {
            throw SearchException.validation("query is missing");
        }
        SearchRequest parsed = searches.prepare(
                request.newCaller(),
                index,
                source,
                parameters.optionsWithoutPipeline().withPartialResults(false));
        WriteTarget target = WriteTarget.ofSingleIndex(request.view(watcher.current()), index);
        String routing = request.get(SearchParameters.ROUTING, target.routing());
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
        List<SearchHit> hits =
                search(parsed.withBody(search.build()).inShard(target.index(), routing.isEmpty() ? id : routing));
        boolean returnsDocument = request.has(SearchUrl.STORED_FIELDS)
                || SearchUrl.SOURCE_FILTER.parameters().stream().anyMatch(request::has);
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
            return searches.start(request).finish().hits().hits();
        } catch (SearchPhaseException failed) {
            throw failed.ofFirstShard();
        }
    }

    private static void writeDocument(FetchedDocument document, SearchBody.Builder search, JsonGenerator json) {
        json.writeObjectPropertyStart("get");
        json.writeNumberProperty("_seq_no", document.getSeqNo());
        json.writeNumberProperty("_primary_term", document.getPrimaryTerm());
        json.writeBooleanProperty("found", true);
        if (search.getFetch().getSource() && !document.getSource().isEmpty()) {
            RawJson.write(
                    json.writeName("_source"), new SourceFiltering(search.getSource()).apply(document.getSource()));
        }
        new FieldValueWriter(json).write(document.getFieldsList());
        json.writeEndObject();
    }
}
