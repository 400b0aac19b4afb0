package io.diagon.datanode.api.search;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.ShardTarget;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.SortValue;
import io.diagon.protocol.search.TopHits;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.LongStream;

/**
 * The last sort value that can still be on the page, as the shards of one request have found so far. The next shards
 * leave out the hits after it. So a page of logs takes the sort keys of the newest shards, not of all. Only longs and
 * dates count. Thread-safe.
 */
final class SortBound {
    private final NodeQueryRequest.HitWindow window;
    /** The first keys, ascending. Those of a descending sort have their bits flipped. */
    private long[] best = {};

    private volatile ByteString encoded = ByteString.EMPTY;

    SortBound(NodeQueryRequest.HitWindow window) {
        this.window = window;
    }

    /** The shards that probably have the first hits come first: the names of logs ascend with time. */
    Comparator<ShardTarget> order() {
        Comparator<ShardTarget> byName =
                Comparator.comparing(target -> target.getShard().getIndexName());
        return window.getDescending() ? byName.reversed() : byName;
    }

    /** Protobuf merges messages that follow each other. */
    ByteString addTo(ByteString request) {
        return request.concat(encoded);
    }

    /** @param response a {@link ShardSearchResponse} that the coordinator will get */
    void update(ByteString response) {
        long[] keys = firstValues(response);
        if (keys.length == 0) {
            return;
        }
        long flip = window.getDescending() ? -1 : 0;
        synchronized (this) {
            long[] all = Arrays.copyOf(best, best.length + keys.length);
            for (int i = 0; i < keys.length; i++) {
                all[best.length + i] = keys[i] ^ flip;
            }
            Arrays.sort(all);
            best = Arrays.copyOf(all, Math.min(all.length, window.getSize()));
            if (best.length == window.getSize()) {
                encoded = ShardSearchRequest.newBuilder()
                        .setSortBound(best[best.length - 1] ^ flip)
                        .build()
                        .toByteString();
            }
        }
    }

    /**
     * The first sort value of each hit; none unless all are longs. The hits are the first field. All else stays
     * encoded, because no account covers its objects, and a sort may have any number of fields.
     */
    private static long[] firstValues(ByteString response) {
        try {
            CodedInputStream input = response.newCodedInput();
            if (WireFormat.getTagFieldNumber(input.readTag()) != ShardSearchResponse.TOP_HITS_FIELD_NUMBER) {
                return new long[0];
            }
            var _ = input.pushLimit(input.readRawVarint32());
            LongStream.Builder values = LongStream.builder();
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) != TopHits.SORT_KEYS_FIELD_NUMBER) {
                    input.skipField(tag);
                    continue;
                }
                int outer = input.pushLimit(input.readRawVarint32());
                SortValue first =
                        input.readTag() == 0 ? SortValue.getDefaultInstance() : SortValue.parseFrom(input.readBytes());
                if (!first.hasLongValue()) {
                    return new long[0];
                }
                values.add(first.getLongValue());
                input.skipRawBytes(input.getBytesUntilLimit());
                input.popLimit(outer);
            }
            return values.build().toArray();
        } catch (IOException malformed) {
            throw new SearchException(ErrorCode.INTERNAL, "the engine's answer is malformed", malformed);
        }
    }
}
