package io.diagon.coordinator.core.search.phase;

import com.google.protobuf.Message;
import io.diagon.coordinator.core.access.ComplianceLog;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.dsl.RequestParts;
import io.diagon.dsl.aggregation.metric.TopHitsMetric;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.search.FetchedDocument;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Reports the documents and fields of a search response to the compliance log. */
record WatchedReads(ComplianceLog log) {
    static PendingResult<SearchResponse> report(SearchResponse response) {
        ComplianceLog log = response.plan().request().access().compliance();
        if (!log.watchesReads()) {
            return PendingResult.done(response);
        }
        return PendingResult.blocking(() -> {
            WatchedReads reads = new WatchedReads(log);
            response.hits()
                    .hits()
                    .forEach(
                            hit -> reads.document(hit.shardResult().shard().id().getIndexName(), hit.document()));
            response.suggestions()
                    .completions()
                    .forEach(options -> options.forEach(
                            each -> reads.document(each.index(), each.option().getDocument())));
            response.aggregations().forEach(reads::topHits);
            reads.columns(response);
            return response;
        });
    }

    private void document(String index, FetchedDocument document) {
        log.onRead(index, document.getId(), fields -> {
            String path = document.getNestedList().stream()
                    .map(level -> level.getField())
                    .collect(Collectors.joining("."));
            fields.addSource(path, document.getSource());
            document.getFieldsList().forEach(field -> fields.addName(field.getField()));
            document.getHighlightsList().forEach(field -> fields.addName(field.getField()));
        });
        document.getInnerHitsList().forEach(hits -> hits.getDocumentsList().forEach(inner -> document(index, inner)));
    }

    private void topHits(Message part) {
        if (part instanceof PartialAggregation aggregation && aggregation.hasTopHits()) {
            for (FetchedDocument hit : TopHitsMetric.hits(aggregation).getDocumentsList()) {
                String index = hit.getIndexName(); // may begin with a cluster and a colon
                document(index.substring(index.lastIndexOf(':') + 1), hit);
            }
        }
        RequestParts.children(part).forEach(this::topHits);
    }

    /** Aggregations, and so SQL, return values without documents. Sorts read them outside of the fetch. */
    private void columns(SearchResponse response) {
        Set<String> names = new HashSet<>();
        response.plan().body().getShard().getAggregationsList().forEach(part -> addFields(part, names));
        response.plan().body().getShard().getSortList().forEach(part -> addFields(part, names));
        response.plan().shards().stream()
                .map(shard -> shard.id().getIndexName())
                .distinct()
                .forEach(index -> log.onRead(index, "", fields -> names.forEach(fields::addName)));
    }

    private static void addFields(Message part, Set<String> names) {
        var field = part.getDescriptorForType().findFieldByName("field");
        if (field != null && part.getField(field) instanceof String name && !name.isEmpty()) {
            names.add(name);
        }
        RequestParts.children(part).forEach(child -> addFields(child, names));
    }
}
