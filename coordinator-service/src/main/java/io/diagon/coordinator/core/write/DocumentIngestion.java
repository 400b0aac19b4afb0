package io.diagon.coordinator.core.write;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.IngestPipelines;
import io.diagon.ingest.document.Metadata;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.write.Update;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.text.LowerCase;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the pipelines of the documents of one request. The source of a document is parsed once and written once. Used by
 * one thread at a time.
 */
final class DocumentIngestion {
    /** The version of OpenSearch for documents of any version. */
    private static final long ANY_VERSION = -3;

    /** The version of OpenSearch for documents that must not exist. */
    private static final long NO_VERSION = -4;

    private static final long NO_SEQ_NO = -2;

    private final IngestPipelines pipelines;
    private final IndexPipelines indices;
    private final RequestMemory added;
    private final BiConsumer<BulkItem, String> checkTarget;

    /**
     * @param added accounts for the bytes that pipelines add to the documents
     * @param checkTarget fails unless the user may write the item to this other index
     */
    DocumentIngestion(
            IngestPipelines pipelines,
            RequestMemory added,
            IndexPipelines indices,
            BiConsumer<BulkItem, String> checkTarget) {
        this.checkTarget = checkTarget;
        this.pipelines = pipelines;
        this.added = added;
        this.indices = indices;
    }

    /**
     * @param item what is left to execute
     * @param response the response if the document failed or was dropped; null: the item is to be executed
     */
    record Result(BulkItem item, @Nullable BulkItemResponse response) {
        /** Fails unless the pipeline has changed at most the source of the given item. */
        ByteString sourceOf(BulkItem given) {
            if (response != null && response.hasFailed()) {
                throw new SearchException(response.result().getFailure());
            }
            if (response != null
                    || !item.index().equals(given.index())
                    || !item.operation().getId().equals(given.operation().getId())
                    || !item.operation().getRouting().equals(given.operation().getRouting())) {
                throw SearchException.invalid("the pipeline drops the document, or changes its index, id or routing");
            }
            return item.operation().getSource();
        }
    }

    /** Whether the item has a pipeline. */
    boolean isNeeded(BulkItem item) {
        WriteOperation operation = item.operation();
        return item.rejection() == null
                && switch (operation.getType()) {
                    case INDEX, CREATE -> !names(item).equals(IndexPipelines.Names.NONE);
                    case UPDATE ->
                        !names(item).equals(IndexPipelines.Names.NONE)
                                && (operation.getUpdate().getDocAsUpsert()
                                        || !operation.getUpdate().getUpsert().isEmpty());
                    case DELETE, UNRECOGNIZED -> false;
                };
    }

    private IndexPipelines.Names names(BulkItem item) {
        IndexPipelines.Names ofIndex = indices.of(item.index());
        return item.pipeline() == null ? ofIndex : new IndexPipelines.Names(item.pipeline(), ofIndex.last());
    }

    Result run(BulkItem item) {
        if (!isNeeded(item)) {
            return new Result(item, null);
        }
        RequestScope.current().checkCancelled();
        try {
            BulkItem changed = item.operation().getType() == WriteOperation.Type.UPDATE ? update(item) : document(item);
            if (changed != null) {
                added.add(
                        Math.max(
                                0,
                                changed.operation().getSerializedSize()
                                        - item.operation().getSerializedSize()),
                        "<ingest>");
            }
            return changed == null ? new Result(item, dropped(item)) : new Result(changed, null);
        } catch (SearchException failure) {
            return new Result(
                    item,
                    BulkItemResponse.failed(item, item.index(), item.operation().getId(), failure));
        }
    }

    /** Returns null if the document was dropped. */
    private @Nullable BulkItem document(BulkItem item) {
        WriteOperation asked = item.operation();
        Map<String, @Nullable Object> fields = run(asked.getSource(), names(item), item);
        if (fields == null) {
            return null;
        }
        String index = text(fields.remove(Metadata.INDEX));
        WriteOperation.Builder operation = asked.toBuilder()
                .setId(text(fields.remove(Metadata.ID)))
                .setRouting(text(fields.remove(Metadata.ROUTING)))
                .setVersionType(WriteValidation.parseVersionType(text(fields.remove(Metadata.VERSION_TYPE))));
        setNumber(fields.remove(Metadata.VERSION), Metadata.VERSION, version -> {
            if (version == ANY_VERSION || version == NO_VERSION) {
                operation.clearVersion();
            } else {
                operation.setVersion(version);
            }
        });
        setNumber(fields.remove(Metadata.IF_SEQ_NO), Metadata.IF_SEQ_NO, operation::setIfSeqNo);
        setNumber(fields.remove(Metadata.IF_PRIMARY_TERM), Metadata.IF_PRIMARY_TERM, operation::setIfPrimaryTerm);
        operation.setSource(write(fields, asked.getSource()));
        WriteOperation changed = operation.build();
        return new BulkItem(
                index,
                changed,
                item.requireAlias(),
                WriteValidation.check(changed, index).orElse(null),
                item.pipeline());
    }

    private static String text(@Nullable Object value) {
        return value == null ? "" : value.toString();
    }

    private static void setNumber(@Nullable Object value, String name, LongConsumer setter) {
        if (value instanceof Number number) {
            setter.accept(number.longValue());
        } else if (value != null) {
            throw SearchException.invalid("[" + name + "] is not a number [" + value + "]");
        }
    }

    private static ByteString write(Map<String, @Nullable Object> fields, ByteString original) {
        return JsonMaps.write(fields, original.size() + 256);
    }

    /** Runs the pipelines of what an update indexes if its document is missing. Returns null if that was dropped. */
    private @Nullable BulkItem update(BulkItem item) {
        Update update = item.operation().getUpdate();
        Update.Builder changed = update.toBuilder();
        if (!update.getUpsert().isEmpty()) {
            ByteString upsert = source(update.getUpsert(), names(item), item);
            if (upsert == null) {
                return null;
            }
            changed.setUpsert(upsert);
        }
        if (update.getDocAsUpsert()) { // like OpenSearch, without the pipeline of the request
            ByteString document = source(update.getPartialDocument(), indices.of(item.index()), item);
            if (document == null) {
                return null;
            }
            changed.setPartialDocument(document);
        }
        return item.with(item.operation().toBuilder().setUpdate(changed).build());
    }

    private @Nullable ByteString source(ByteString source, IndexPipelines.Names names, BulkItem item) {
        if (names.equals(IndexPipelines.Names.NONE)) {
            return source;
        }
        Map<String, @Nullable Object> fields = run(source, names, item);
        if (fields == null) {
            return null;
        }
        fields.keySet().removeIf(Metadata::contains);
        return write(fields, source);
    }

    /** Returns the fields and the metadata after both pipelines, or null if one has dropped the document. */
    private @Nullable Map<String, @Nullable Object> run(ByteString source, IndexPipelines.Names names, BulkItem item) {
        Map<String, @Nullable Object> fields = JsonMaps.readObject(source);
        addMetadata(item, fields);
        if (!pipelines.run(names.first(), fields)) {
            return null;
        }
        String index = DateMathNames.resolve(text(fields.get(Metadata.INDEX)), System.currentTimeMillis());
        fields.put(Metadata.INDEX, index);
        String last = names.last();
        if (!index.equals(item.index())) {
            if (item.operation().hasIfSeqNo()) { // else the owner of an index could redirect an update by query
                throw SearchException.invalid("a pipeline can't change the index of a write with a sequence number");
            }
            checkTarget.accept(item, index); // the document gets the final pipeline of that index
            last = indices.of(index).last();
        }
        if (!pipelines.run(last, fields)) {
            return null;
        }
        if (!index.equals(fields.get(Metadata.INDEX))) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_STATE, "final pipeline [" + last + "] can't change the target index");
        }
        return fields;
    }

    private static void addMetadata(BulkItem item, Map<String, @Nullable Object> fields) {
        WriteOperation operation = item.operation();
        fields.put(Metadata.INDEX, item.index());
        fields.put(Metadata.ID, operation.getId().isEmpty() ? null : operation.getId());
        if (!operation.getRouting().isEmpty()) {
            fields.put(Metadata.ROUTING, operation.getRouting());
        }
        fields.put(Metadata.VERSION, version(operation));
        fields.put(
                Metadata.VERSION_TYPE, LowerCase.of(operation.getVersionType().name()));
    }

    private static long version(WriteOperation operation) {
        if (operation.hasVersion()) {
            return operation.getVersion();
        }
        boolean isNew = operation.getType() == WriteOperation.Type.CREATE
                || operation.getId().isEmpty();
        return isNew ? NO_VERSION : ANY_VERSION;
    }

    /** The response of OpenSearch to a document that is not indexed. */
    private static BulkItemResponse dropped(BulkItem item) {
        String id = item.operation().getId();
        WriteResult result = WriteResult.newBuilder()
                .setOutcome(WriteResult.Outcome.NOOP)
                .setVersion(version(item.operation()))
                .setSeqNo(NO_SEQ_NO)
                .build();
        return new BulkItemResponse(item, item.index(), id.isEmpty() ? "auto-generated" : id, result, false, 0, 0, 0);
    }
}
