package io.diagon.datanode.api.changes;

import java.util.Arrays;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.diagon.engine.EngineSearcher;
import io.diagon.engine.EngineView;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.FetchedDocument;
import java.io.IOException;
import io.diagon.settings.IndexSettings;
import io.diagon.datanode.storage.shard.IndexShard;
import com.google.common.primitives.Ints;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.ShardFetchResponse;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.write.WriteOperation;
/**
 * Reads the documents of a shard by ascending sequence numbers, as if they were its log. A document that changes
 * meanwhile gets a higher number, so the real log has it. Any copy can continue a read. Needs a platform thread.
 */
final class LiveDocuments {
    /** A search covers so many sequence numbers for each hit that it wants. More would be faster after many updates. */
    private static final int WINDOW_FACTOR = 4;

    private static final int MIN_WINDOW = 1024;
    private static final String SEQ_NO = "_seq_no";
    private static final ByteString WHOLE_DOCUMENT = FetchSpec.newBuilder()
            .setSource(true)
            .setVersion(true)
            .setSeqNoAndPrimaryTerm(true)
            .build()
            .toByteString();

    private LiveDocuments() {}

    /** Adds the next documents to the batch, and returns the sequence number at which the next read begins. */
    static long read(IndexShard shard, ShardPosition from, ChangeBatch batch) {
        int size = Math.min(
                batch.remainingChanges(),
                IndexSettings.MAX_RESULT_WINDOW.in(shard.index().getSettingsMap()));
        long end = Math.min(from.getDocumentsEnd(), from.getNextSeqNo() + Math.max(MIN_WINDOW, WINDOW_FACTOR * size));
        shard.remote().resume();
        try (EngineView view = shard.engine().acquireView()) {
            if (view.checkpoint() < end - 1) {
                shard.maintenance().refreshUncounted();
            }
        }
        ByteString search = ShardSearchRequest.newBuilder()
                .setQuery(Query.newBuilder()
                        .setRange(RangeQuery.newBuilder()
                                .setField(SEQ_NO)
                                .setFrom(Value.newBuilder().setLongValue(from.getNextSeqNo()))
                                .setIncludeFrom(true)
                                .setTo(Value.newBuilder().setLongValue(end))))
                .addSort(SortField.newBuilder().setField(SEQ_NO))
                .setSize(size)
                .build()
                .toByteString();
        ResponseMemory memory = batch.memory();
        try (EngineSearcher searcher = shard.engine().acquireSearcher()) {
            int[] docs = Ints.toArray(ShardSearchResponse.parseFrom(searcher.search(search, 0, 0, memory.cancellation()))
                    .getTopHits()
                    .getDocsList());
            int done = 0;
            long next = end;
            while (done < docs.length && batch.hasRoom()) {
                int[] rest = Arrays.copyOfRange(docs, done, docs.length);
                CodedInputStream fetched = memory.read(
                                "<changes>",
                                ByteString::size,
                                () -> searcher.fetch(WHOLE_DOCUMENT, rest, memory.cancellation()))
                        .newCodedInput();
                fetched.enableAliasing(true);
                for (FetchedDocument document :
                        ShardFetchResponse.parseFrom(fetched).getDocumentsList()) {
                    batch.add(asOperation(document), 0);
                    next = document.getSeqNo() + 1;
                    done++;
                }
            }
            return done == docs.length && done < size ? end : next;
        } catch (IOException malformed) {
            throw new SearchException(ErrorCode.INTERNAL, "the answer of the engine is malformed", malformed);
        }
    }

    private static WriteOperation asOperation(FetchedDocument document) {
        return WriteOperation.newBuilder()
                .setId(document.getId())
                .setRouting(document.getRouting())
                .setSource(document.getSource())
                .setVersion(document.getVersion())
                .setSeqNo(document.getSeqNo())
                .setPrimaryTerm(document.getPrimaryTerm())
                .build();
    }
}
