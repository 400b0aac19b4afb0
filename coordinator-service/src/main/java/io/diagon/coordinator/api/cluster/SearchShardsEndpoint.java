package io.diagon.coordinator.api.cluster;

import com.google.common.collect.ImmutableSet;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.Preference;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.search.model.SearchSlice;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.search.SearchBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _search_shards}: the shards that a search would ask, and the filters of its aliases. */
@Component
final class SearchShardsEndpoint implements RestEndpoint {
    private static final Parameter<String> PREFERENCE = Parameter.text("preference");
    private static final Parameter<List<String>> ROUTING = Parameter.list("routing");

    private static final ParameterSet PARAMETERS =
            ParameterSet.of(IndexParameters.OPTIONS, ROUTING, PREFERENCE, TimeoutParameters.LOCAL);

    private final ClusterStateWatcher watcher;

    SearchShardsEndpoint(ClusterStateWatcher watcher) {
        this.watcher = watcher;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost("/_search_shards", Action.SEARCH_SHARDS, this::searchShards, PARAMETERS);
        routes.getOrPost("/{index}/_search_shards", Action.SEARCH_SHARDS, this::searchShards, PARAMETERS);
    }

    private RestResponse searchShards(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        String expression = request.variable("index", "_all");
        List<ResolvedIndex> indices =
                IndexResolver.resolve(state, expression, IndexParameters.read(request, IndexParameters.AVAILABLE));
        IndexParameters.requireValidNames(request);
        Preference preference = Preference.parse(request.get(PREFERENCE, ""));
        Optional<SearchSlice> slice = request.hasBody() ? slice(request.json(), indices) : Optional.empty();
        record Shard(IndexMetadata index, List<ShardRouting> copies) {}
        List<Shard> shards = new ArrayList<>();
        for (ResolvedIndex index : indices) {
            Set<String> routing = ImmutableSet.copyOf(request.list(ROUTING));
            SortedSet<Integer> numbers = preference.shards(
                    DocumentRouter.shards(index.index(), routing.isEmpty() ? index.searchRouting() : routing));
            int position = 0;
            for (int number : numbers) {
                int place = position++;
                if (slice.isEmpty()
                        || slice.get().inShard(place, numbers.size()).isPresent()) {
                    List<ShardRouting> copies = state.copies(index.index().getUuid(), number)
                            .filter(ShardCopies::isActive)
                            .toList();
                    shards.add(new Shard(index.index(), copies));
                }
            }
        }
        return RestResponse.object(json -> {
            json.writeObjectPropertyStart("nodes");
            shards.stream()
                    .flatMap(shard -> shard.copies().stream())
                    .map(copy -> state.node(copy.getNodeId()))
                    .filter(Objects::nonNull)
                    .distinct()
                    .forEach(node -> ClusterStateEndpoint.node(node, json));
            json.writeEndObject();
            JsonMembers.writeObject(json, "indices", () -> indices.forEach(index -> write(index, json)));
            JsonMembers.writeArray(json, "shards", shards, shard -> {
                json.writeStartArray();
                shard.copies().forEach(copy -> ClusterStateEndpoint.copy(shard.index(), copy, json));
                json.writeEndArray();
            });
        });
    }

    private static Optional<SearchSlice> slice(Json body, List<ResolvedIndex> indices) {
        long now = System.currentTimeMillis();
        FieldCatalog fields = new FieldCatalog(
                () -> indices.stream().map(index -> index.index().getMapping()).toList());
        SearchBody.Builder search = SearchBodyParser.defaults(now);
        SearchBodyParser.parse(body, search, new QueryContext(fields, now));
        return SearchSlice.of(search.getShard().getQuery());
    }

    private static void write(ResolvedIndex index, JsonGenerator json) {
        json.writeObjectPropertyStart(index.index().getName());
        List<String> aliases = index.aliases();
        if (!aliases.isEmpty()) {
            JsonMembers.writeTexts(json, "aliases", aliases);
        }
        if (!index.aliasFilters().isEmpty()) {
            List<Json> filters = index.aliasFilters().stream()
                    .map(filter -> QueryNormalizer.normalize(Json.parseDefinition(filter)))
                    .toList();
            RawJson.write(
                    json.writeName("filter"),
                    (filters.size() == 1 ? filters.getFirst() : QueryNormalizer.anyOf(filters)).toBytes());
        }
        json.writeEndObject();
    }
}
