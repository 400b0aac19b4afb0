package io.diagon.datanode.api.changes;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.engine.Cancellation;
import io.diagon.engine.EngineSearcher;
import io.diagon.engine.EngineView;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.ShardFetchResponse;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.TopHits;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.settings.IndexSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;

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
            // An older view may have a document that an operation before the log has deleted.
            if (view.checkpoint() < from.getDocumentsEnd() - 1) {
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
            int[] docs =
                    Ints.toArray(search(searcher, search, memory.cancellation()).getDocsList());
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
            throw new UncheckedIOException(malformed);
        }
    }

    static TopHits search(EngineSearcher searcher, ByteString request, Cancellation cancellation) {
        try {
            return ShardSearchResponse.parseFrom(searcher.search(request, 0, 0, cancellation))
                    .getTopHits();
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    /** Adds the next deletions whose versions still count, and returns the sequence number after the last one. */
    static long readTombstones(IndexShard shard, ShardPosition from, ChangeBatch batch) {
        GetRequest.Builder request = GetRequest.newBuilder();
        request.getTombstonesBuilder()
                .setFirstSeqNo(from.getNextSeqNo())
                .setLastSeqNo(from.getDocumentsEnd() - 1)
                .setSize(batch.remainingChanges())
                .setNowMillis(System.currentTimeMillis())
                .setGcDeletesMillis(shard.settings().gcDeletesMillis());
        shard.remote().resume();
        List<GetResponse.Document> deleted = batch.memory()
                .read(
                        "<changes>",
                        GetResponse::getSerializedSize,
                        () -> shard.engine().get(request.build()))
                .getDocumentsList();
        deleted.forEach(each -> batch.add(
                WriteOperation.newBuilder()
                        .setType(WriteOperation.Type.DELETE)
                        .setId(each.getId())
                        .setVersion(each.getVersion())
                        .setSeqNo(each.getSeqNo())
                        .build(),
                0));
        return deleted.isEmpty() ? from.getDocumentsEnd() : deleted.getLast().getSeqNo() + 1;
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
