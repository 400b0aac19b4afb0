package io.diagon.coordinator.api.search;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses {@code indices_boost}: an object, or an array of objects with one member each. */
final class IndexBoosts {
    private IndexBoosts() {}

    /** Returns the factors by the uuids of the indices. The first entry that names an index decides. */
    static Map<String, Float> parse(Json boosts, ClusterState state, IndexOptions options) {
        if (boosts.isScalar()) {
            throw boosts.malformed("Unknown key for a " + boosts.kind().token() + " in [indices_boost].");
        }
        Map<String, Float> factors = new LinkedHashMap<>();
        for (Json element : boosts.asList()) {
            if (boosts.isArray() && element.members().size() != 1) {
                throw element.malformed("Expected an object with one index in [indices_boost]");
            }
            element.members().forEach((name, value) -> {
                float factor = value.asFloat();
                if (!(factor >= 0) || Float.isInfinite(factor)) {
                    throw SearchException.invalid("boost must be a positive float, got " + factor);
                }
                IndexResolver.resolve(state, name, options)
                        .forEach(index -> factors.putIfAbsent(index.index().getUuid(), factor));
            });
        }
        return factors;
    }

    /** Keeps the names without a cluster, and removes this cluster from the names that have it. */
    static Json ofCluster(Json boosts, String cluster) {
        if (boosts.isScalar()
                || (boosts.isArray()
                        && boosts.elements().stream()
                                .anyMatch(each -> each.members().size() != 1))) {
            return boosts; // the parser rejects it
        }
        List<Json> own = new ArrayList<>();
        boosts.asList()
                .forEach(element -> element.members().forEach((name, factor) -> {
                    int colon = name.indexOf(':');
                    if (colon < 0 || (!cluster.isEmpty() && Wildcards.matches(name.substring(0, colon), cluster))) {
                        own.add(factor.under(name.substring(colon + 1)));
                    }
                }));
        return Json.array(own);
    }
}
