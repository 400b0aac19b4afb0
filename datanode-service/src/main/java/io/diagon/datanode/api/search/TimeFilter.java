package io.diagon.datanode.api.search;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.engine.NativeShardEngine;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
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

    private final ShardSearchRequest search;
    private final Map<MappedRange, TimeRange> wantedRanges = new ConcurrentHashMap<>();

    /** @param search a {@link ShardSearchRequest} with a bool query of filters */
    TimeFilter(ByteString search) {
        try {
            this.search = ShardSearchRequest.parseFrom(search);
        } catch (InvalidProtocolBufferException malformed) {
            throw SearchException.invalid("request is malformed", malformed);
        }
    }

    /** Returns the response of a shard with these ranges; null if no filter is on their fields. */
    @Nullable
    ByteString answer(IndexMapping mapping, List<TimeRange> ranges) {
        boolean overlaps = false;
        for (Query filter : search.getQuery().getBool().getFilterList()) {
            if (filter.hasMatchNone()) {
                return ByteString.EMPTY;
            }
            for (TimeRange range : ranges) {
                String name = range.getField();
                FieldMapping field = name.equals(filter.getRange().getField()) ? indexed(mapping, name) : null;
                if (field == null) {
                    continue;
                }
                TimeRange wanted =
                        wantedRanges.computeIfAbsent(new MappedRange(filter.getRange(), field), this::resolve);
                if (wanted.getMax() < range.getMin() || wanted.getMin() > range.getMax()) {
                    return ByteString.EMPTY;
                }
                overlaps = true;
            }
        }
        return overlaps ? MAY_MATCH : null;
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
