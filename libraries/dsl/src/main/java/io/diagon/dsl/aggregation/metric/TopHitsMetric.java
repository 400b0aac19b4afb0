package io.diagon.dsl.aggregation.metric;

import static io.diagon.dsl.declaration.MemberType.COUNT;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.dsl.RequestParts;
import io.diagon.dsl.SortKeyComparator;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.search.FetchedHits;
import io.diagon.protocol.search.InnerHits;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.TopHits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** {@code top_hits}. Its members are those of a search, and the writer of a search's hits writes its response. */
public final class TopHitsMetric {
    static final Metric METRIC = new Metric(
                    new AggregationType("top_hits", "{'size': 1, 'sort': 'stock'}", List.of(), TopHitsMetric::parse))
            .mergedBy((request, shards, merged) -> merged.setTopHits(merge(request, shards)));

    private record Hit(FetchedHits shard, int position) {
        float score() {
            return shard.getTopHits().getScores(position);
        }

        /** A node of version 1.0 sends none. */
        boolean hasShardNumber() {
            return shard.getTopHits().getDocsCount() > 0;
        }

        int shardNumber() {
            return shard.getTopHits().getDocs(position);
        }

        /** Without the name of its cluster. */
        String index() {
            String name = shard.getDocuments(position).getIndexName();
            return name.substring(name.indexOf(':') + 1);
        }
    }

    private TopHitsMetric() {}

    private static void parse(Json body, Place place) {
        String name = place.name();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "from", "size" -> {
                    var _ = COUNT.reader().apply(value, place.enter(key));
                }
                case "name", "ignore_unmapped", "collapse" ->
                    throw value.malformed("Unknown key for a " + value.kind().token() + " in [" + key + "].");
                default -> {}
            }
        });
        InnerHits hits =
                place.context().innerHits().parseTopHits(body).setName(name).build();
        if (hits.getFrom() + hits.getSize() == 0) {
            throw body.invalid("[size] must be greater than 0 in [" + name + "]");
        }
        place.context().expand(Integer.toUnsignedLong(hits.getSerializedSize())); // each repeats the inner hits
        place.aggregation().setTopHits(hits.toByteString());
    }

    /** Returns the hits of a result. */
    public static FetchedHits hits(PartialAggregation partial) {
        RequestScope.current().spend(MessageHeap.objectsIfLarge(FetchedHits.getDescriptor(), partial.getTopHits()));
        try {
            return FetchedHits.parseFrom(partial.getTopHits());
        } catch (InvalidProtocolBufferException malformed) {
            throw new SearchException(ErrorCode.INTERNAL, "top hits of the shard are malformed", malformed);
        }
    }

    static ByteString merge(Aggregation aggregation, List<EncodedPartial> partials) {
        InnerHits request = RequestParts.topHits(aggregation);
        TopHits.Builder top = TopHits.newBuilder();
        List<Hit> all = new ArrayList<>();
        for (FetchedHits shard : EncodedPartial.readAll(partials, FetchedHits.parser())) {
            TopHits found = shard.getTopHits();
            top.setTotalHits(top.getTotalHits() + found.getTotalHits());
            if (found.hasMaxScore() && !(top.hasMaxScore() && top.getMaxScore() >= found.getMaxScore())) {
                top.setMaxScore(found.getMaxScore());
            }
            if (all.isEmpty()) {
                top.clearSortFormats().addAllSortFormats(found.getSortFormatsList());
            }
            for (int i = 0; i < shard.getDocumentsCount(); i++) {
                all.add(new Hit(shard, i));
            }
        }
        // Equal hits are in the order of their shards, also if these merge in steps. The sort is stable.
        boolean knowsShards = all.stream().allMatch(Hit::hasShardNumber);
        Comparator<Hit> order = order(request.getSortList());
        all.sort(knowsShards ? order.thenComparingInt(Hit::shardNumber).thenComparing(Hit::index) : order);
        FetchedHits.Builder merged = FetchedHits.newBuilder();
        for (Hit hit : all.subList(0, Math.min(all.size(), request.getFrom() + request.getSize()))) {
            TopHits found = hit.shard().getTopHits();
            merged.addDocuments(hit.shard().getDocuments(hit.position()));
            if (knowsShards) {
                top.addDocs(hit.shardNumber());
            }
            if (found.getScoresCount() > 0) {
                top.addScores(hit.score());
            }
            if (found.getSortKeysCount() > 0) {
                top.addSortKeys(found.getSortKeys(hit.position()));
            }
        }
        return merged.setTopHits(top).build().toByteString();
    }

    private static Comparator<Hit> order(List<SortField> sort) {
        if (sort.isEmpty()) {
            return Comparator.comparingDouble(Hit::score).reversed();
        }
        SortKeyComparator keys = new SortKeyComparator(sort);
        return Comparator.comparing(hit -> hit.shard().getTopHits().getSortKeys(hit.position()), keys);
    }
}
