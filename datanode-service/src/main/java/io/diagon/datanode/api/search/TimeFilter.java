package io.diagon.datanode.api.search;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.engine.NativeShardEngine;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.TopHits;
import io.diagon.protocol.shard.MayMatchRequest;
import io.diagon.protocol.view.TimeRange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Answers one can-match request from the time ranges of its shards, without searching them. The ranges are those of the
 * reader that a search would use, so a late document counts as soon as it is searchable. Thread-safe.
 */
final class TimeFilter {
    private static final ByteString MAY_MATCH = ShardSearchResponse.newBuilder()
            .setTopHits(TopHits.newBuilder().setTotalHits(1))
            .build()
            .toByteString();

    /** The mapping has the format and the unit of the bounds. Daily indices mostly have the same one. */
    private record MappedRange(RangeQuery query, FieldMapping field) {}

    /** The least one counts among filters, and the greatest one among alternatives. */
    private enum Overlap {
        NONE,
        SOME,
        UNKNOWN
    }

    /** Each index may have another mapping for each range. */
    private static final int MAX_KNOWN_RANGES = 1024;

    private final ShardSearchRequest search;
    private final Map<MappedRange, TimeRange> wantedRanges = new ConcurrentHashMap<>();

    /** @param search a {@link ShardSearchRequest}, whose bool queries have either filters or alternatives */
    TimeFilter(ByteString search) {
        try {
            this.search = ShardSearchRequest.parseFrom(search);
        } catch (InvalidProtocolBufferException malformed) {
            throw SearchException.invalid("request is malformed", malformed);
        }
    }

    /** Returns the response of a shard with these ranges; null if the query is on other fields. */
    @Nullable
    ByteString answer(IndexMapping mapping, List<TimeRange> ranges) {
        return switch (overlap(search.getQuery(), mapping, ranges)) {
            case NONE -> ByteString.EMPTY;
            case SOME -> MAY_MATCH;
            case UNKNOWN -> null;
        };
    }

    private Overlap overlap(Query query, IndexMapping mapping, List<TimeRange> ranges) {
        if (query.hasBool()) {
            BoolQuery bool = query.getBool();
            Overlap all = bool.getShouldCount() > 0 ? Overlap.NONE : Overlap.UNKNOWN;
            for (Query alternative : bool.getShouldList()) {
                all = Comparators.max(all, overlap(alternative, mapping, ranges));
            }
            for (Query filter : bool.getFilterList()) {
                all = Comparators.min(all, overlap(filter, mapping, ranges));
            }
            return all;
        }
        for (TimeRange range : ranges) {
            String name = range.getField();
            FieldMapping field = name.equals(query.getRange().getField()) ? indexed(mapping, name) : null;
            if (field != null) {
                if (wantedRanges.size() > MAX_KNOWN_RANGES) {
                    wantedRanges.clear();
                }
                TimeRange wanted =
                        wantedRanges.computeIfAbsent(new MappedRange(query.getRange(), field), this::resolve);
                return wanted.getMax() < range.getMin() || wanted.getMin() > range.getMax()
                        ? Overlap.NONE
                        : Overlap.SOME;
            }
        }
        return query.hasMatchNone() ? Overlap.NONE : Overlap.UNKNOWN;
    }

    private static @Nullable FieldMapping indexed(IndexMapping mapping, String name) {
        return mapping.getDerivedCount() > 0 && mapping.containsDerived(name.split("\\.", 2)[0])
                ? null
                : FieldTypes.find(mapping.getPropertiesList(), name);
    }

    /** The engine gets the field alone, so it needs no analyzer of the index. */
    private TimeRange resolve(MappedRange range) {
        MayMatchRequest.Builder request = MayMatchRequest.newBuilder()
                .setSearch(search.toBuilder()
                        .setQuery(Query.newBuilder()
                                .setRange(range.query.toBuilder().setField("time")))
                        .build()
                        .toByteString());
        request.getConfigBuilder()
                .getMappingBuilder()
                .addProperties(
                        range.field.toBuilder().setName("time").clearFields().clearCopyTo());
        return NativeShardEngine.wantedTimeRange(request.build());
    }
}
