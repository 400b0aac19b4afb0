package io.diagon.engine.memory;

import io.diagon.engine.memory.MemoryDocument.Content;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteOrigin;
import io.diagon.protocol.write.WriteResult;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All versions of documents in the order of writing, deleted ones included until a merge. Guarded by the engine's lock.
 */
final class DocumentList {
    /** The searchable documents at a point in time. Deleted ones count in the term statistics. */
    record Snapshot(List<MemoryDocument> documents, BitSet live, MemorySchema schema, long generation) {}

    /** The newest version of an id: a document in the list, or a deletion. */
    private record Latest(long version, long seqNo, long primaryTerm, int index, long millis) {
        static final int DELETED = -1;

        boolean isExpiredFor(WriteBatch batch) {
            return index == DELETED
                    && batch.hasGcDeletesMillis()
                    && batch.getNowMillis() - millis >= batch.getGcDeletesMillis();
        }
    }

    private MemorySchema schema;
    private final List<MemoryDocument> documents = new ArrayList<>();
    private final BitSet live = new BitSet();
    /** The segments, each by the index behind its last document. */
    private final List<Integer> segmentEnds = new ArrayList<>();

    private final Map<String, Latest> latest = new HashMap<>();
    private long maxSeqNo = -1;
    private boolean changed;

    DocumentList(MemorySchema schema) {
        this.schema = schema;
    }

    MemorySchema schema() {
        return schema;
    }

    void schema(MemorySchema newer) {
        schema = newer;
    }

    long maxSeqNo() {
        return maxSeqNo;
    }

    /** Whether there were writes since the last snapshot. */
    boolean changed() {
        return changed;
    }

    Snapshot snapshot(long generation) {
        changed = false;
        segmentEnds.add(documents.size());
        dropDeletedSegments();
        return new Snapshot(List.copyOf(documents), (BitSet) live.clone(), schema, generation);
    }

    /**
     * The documents written between two refreshes are a segment. One without live documents no longer counts in the
     * statistics.
     */
    private void dropDeletedSegments() {
        int start = 0;
        for (int end : segmentEnds) {
            int first = live.nextSetBit(start);
            if (first < 0 || first >= end) {
                documents.subList(start, end).replaceAll(MemoryDocument::withoutContents);
            }
            start = end;
        }
    }

    void merge() {
        segmentEnds.clear();
        List<MemoryDocument> kept = live.stream().mapToObj(documents::get).toList();
        documents.clear();
        documents.addAll(kept);
        live.clear();
        live.set(0, kept.size());
        for (int i = 0; i < kept.size(); i++) {
            MemoryDocument document = kept.get(i);
            latest.put(document.id(), new Latest(document.version(), document.seqNo(), document.primaryTerm(), i, 0));
        }
        changed = true;
    }

    WriteBatchResult write(WriteBatch batch) {
        WriteBatchResult.Builder results = WriteBatchResult.newBuilder();
        for (WriteOperation operation : batch.getOperationsList()) {
            try {
                DocumentParser parser = new DocumentParser(schema, batch);
                WriteResult result = write(operation, batch, parser);
                IndexMapping missing = parser.missing();
                if (missing != null) {
                    return results.setMappingUpdate(missing).build();
                }
                results.addResults(result);
            } catch (SearchException e) {
                Failure.Builder failure = e.toFailure().toBuilder();
                if (e.getCause() instanceof SearchException cause) {
                    failure.setCausedBy(cause.toFailure());
                }
                results.addResults(WriteResult.newBuilder().setFailure(failure));
            }
        }
        return results.build();
    }

    /** Writes nothing if the mapping lacks a field of the document. */
    private WriteResult write(WriteOperation operation, WriteBatch batch, DocumentParser parser) {
        boolean primary = batch.getOrigin() == WriteOrigin.PRIMARY;
        Latest old = latest.get(operation.getId());
        boolean exists = old != null && old.index != Latest.DELETED;
        long seqNo = primary ? maxSeqNo + 1 : operation.getSeqNo();
        long term = primary ? batch.getPrimaryTerm() : operation.getPrimaryTerm();
        long version = operation.getVersion();
        if (primary) {
            old = old != null && old.isExpiredFor(batch) ? null : old;
            checkVersion(operation, old, exists);
            if (operation.getVersionType() == VersionType.INTERNAL) {
                version = old == null ? 1 : old.version + 1;
            }
        } else if (old != null && old.seqNo >= seqNo) {
            return WriteResult.newBuilder()
                    .setOutcome(WriteResult.Outcome.NOOP)
                    .setSeqNo(seqNo)
                    .build();
        }
        boolean delete = operation.getType() == WriteOperation.Type.DELETE;
        if (!delete) {
            Map<String, Content> contents = parser.parse(operation.getSource());
            if (parser.missing() != null) {
                return WriteResult.getDefaultInstance();
            }
            live.set(documents.size());
            documents.add(new MemoryDocument(
                    operation.getId(), operation.getRouting(), operation.getSource(), version, seqNo, term, contents));
        }
        if (old != null && exists) {
            live.clear(old.index);
        }
        int index = delete ? Latest.DELETED : documents.size() - 1;
        latest.put(operation.getId(), new Latest(version, seqNo, term, index, batch.getNowMillis()));
        maxSeqNo = Math.max(maxSeqNo, seqNo);
        changed = true;
        WriteResult.Outcome outcome = delete
                ? exists ? WriteResult.Outcome.DELETED : WriteResult.Outcome.NOT_FOUND
                : exists ? WriteResult.Outcome.UPDATED : WriteResult.Outcome.CREATED;
        return WriteResult.newBuilder()
                .setOutcome(outcome)
                .setVersion(version)
                .setSeqNo(seqNo)
                .setPrimaryTerm(term)
                .build();
    }

    private static void checkVersion(WriteOperation operation, @Nullable Latest old, boolean exists) {
        String id = operation.getId();
        if (operation.getType() == WriteOperation.Type.CREATE && old != null && exists) {
            throw conflict(id, "document already exists (current version [" + old.version + "])");
        }
        if (operation.hasIfSeqNo()) {
            String required = "required seqNo [" + operation.getIfSeqNo() + "], primary term ["
                    + operation.getIfPrimaryTerm() + "]. ";
            if (old == null || !exists) {
                throw conflict(id, required + "but no document was found");
            }
            if (old.seqNo != operation.getIfSeqNo() || old.primaryTerm != operation.getIfPrimaryTerm()) {
                throw conflict(
                        id,
                        required + "current document has seqNo [" + old.seqNo + "] and primary term [" + old.primaryTerm
                                + "]");
            }
        }
        boolean equalFits = operation.getVersionType() == VersionType.EXTERNAL_GTE;
        if (operation.getVersionType() != VersionType.INTERNAL
                && old != null
                && operation.getVersion() < old.version + (equalFits ? 0 : 1)) {
            throw conflict(
                    id,
                    "current version [" + old.version + "] is higher " + (equalFits ? "than" : "or equal to")
                            + " the one provided [" + operation.getVersion() + "]");
        }
    }

    private static SearchException conflict(String id, String reason) {
        return new SearchException(ErrorCode.VERSION_CONFLICT, "[" + id + "]: version conflict, " + reason);
    }

    /** @param searchable null: in real time */
    GetResponse get(GetRequest request, @Nullable Snapshot searchable) {
        GetResponse.Builder response = GetResponse.newBuilder();
        for (GetRequest.Document wanted : request.getDocumentsList()) {
            response.addDocuments(get(wanted, searchable));
        }
        return response.build();
    }

    private GetResponse.Document get(GetRequest.Document wanted, @Nullable Snapshot searchable) {
        GetResponse.Document.Builder answer = GetResponse.Document.newBuilder().setId(wanted.getId());
        Latest found = latest.get(wanted.getId());
        MemoryDocument document = searchable != null
                ? find(wanted.getId(), searchable)
                : found == null || found.index == Latest.DELETED ? null : documents.get(found.index);
        if (document == null) {
            return found == null || found.index != Latest.DELETED
                    ? answer.build()
                    : answer.setSeqNo(found.seqNo)
                            .setPrimaryTerm(found.primaryTerm)
                            .build();
        }
        answer.setSeqNo(document.seqNo()).setPrimaryTerm(document.primaryTerm());
        if (wanted.hasVersion() && wanted.getVersion() != document.version()) {
            String reason = "current version [" + document.version() + "] is different than the one provided ["
                    + wanted.getVersion() + "]";
            Failure failure = conflict(wanted.getId(), reason).toFailure();
            return answer.setFailure(failure).build();
        }
        answer.setFound(true).setRouting(document.routing()).setVersion(document.version());
        return wanted.getSource() ? answer.setSource(document.source()).build() : answer.build();
    }

    private static @Nullable MemoryDocument find(String id, Snapshot searchable) {
        return searchable.live().stream()
                .mapToObj(searchable.documents()::get)
                .filter(document -> document.id().equals(id))
                .findFirst()
                .orElse(null);
    }
}
