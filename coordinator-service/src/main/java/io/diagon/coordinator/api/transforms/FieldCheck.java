package io.diagon.coordinator.api.transforms;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that the fields of a job have types that fit its groups and metrics. Only the engine knows these rules. So one
 * shard of each mapping runs the aggregations on no documents.
 */
final class FieldCheck {
    /** With {@code match_none}, the search may skip shards. */
    private static final Json NO_DOCUMENTS =
            Json.EMPTY_OBJECT.under("match_all").under("must_not").under("bool");

    private static final Set<String> ANY_ROUTING = Set.of("0");

    private FieldCheck() {}

    /** Fails with status 400 and the name of the field. A source or a field may be missing or unavailable now. */
    static void run(GroupSearch search) {
        // The scripts of such a metric may fail without documents.
        Json metrics = Json.object(Maps.filterValues(
                search.pivot().metrics().members(),
                metric -> metric.find("scripted_metric").isEmpty()));
        SearchRequest request = search.of(List.of(NO_DOCUMENTS), metrics, ByteString.EMPTY);
        Set<Object> mappings = new HashSet<>();
        List<SearchRequest.Target> shards = request.targets().stream()
                .filter(target -> mappings.add(target.index().getMapping().getPropertiesList()))
                .map(target -> new SearchRequest.Target(target.index(), List.of(), ANY_ROUTING))
                .toList();
        try {
            var _ = search.searches().start(request.withTargets(shards)).finish();
        } catch (SearchPhaseException failed) {
            if (!failed.failures().isEmpty() && failed.ofFirstShard().code().status() == 400) {
                throw failed.ofFirstShard();
            }
        } catch (SearchException blocked) {
            RequestScope.current().checkCancelled();
        }
    }
}
