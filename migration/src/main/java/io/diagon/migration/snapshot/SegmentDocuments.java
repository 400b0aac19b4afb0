package io.diagon.migration.snapshot;

import io.diagon.client.Document;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.lucene.codecs.Codec;
import org.apache.lucene.codecs.DocValuesProducer;
import org.apache.lucene.codecs.StoredFieldsReader;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FieldInfos;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * The documents of one Lucene segment. It opens only field infos, live docs, doc values and stored fields. A
 * {@code DirectoryReader} would also need the formats of postings and vectors, which plugins add. One thread uses it.
 */
final class SegmentDocuments implements AutoCloseable {
    private static final String SOFT_DELETES = "__soft_deletes";

    private final SegmentCommitInfo commit;
    private final SegmentInfo segment;
    private final Codec codec;
    private final Directory files;
    private final FieldInfos fields;
    private final StoredFieldsReader storedFields;
    private final Map<Long, DocValuesProducer> docValuesByGeneration = new HashMap<>();

    SegmentDocuments(SegmentCommitInfo commit) throws IOException {
        this.commit = commit;
        segment = commit.info;
        codec = segment.getCodec();
        files = segment.getUseCompoundFile()
                ? codec.compoundFormat().getCompoundReader(segment.dir, segment)
                : segment.dir;
        long generation = commit.getFieldInfosGen();
        fields = codec.fieldInfosFormat().read(directory(generation), segment, suffix(generation), IOContext.READONCE);
        storedFields = codec.storedFieldsFormat().fieldsReader(files, segment, fields, IOContext.DEFAULT);
    }

    /** An update of doc values writes a new generation beside the segment. The segment itself has the generation -1. */
    private Directory directory(long generation) {
        return generation < 0 ? files : segment.dir;
    }

    private static String suffix(long generation) {
        return generation < 0 ? "" : Long.toString(generation, Character.MAX_RADIX);
    }

    /** Returns null if no document has the field. */
    private @Nullable NumericDocValues numbers(String name) throws IOException {
        FieldInfo field = fields.fieldInfo(name);
        if (field == null) {
            return null;
        }
        long generation = field.getDocValuesGen();
        DocValuesProducer producer = docValuesByGeneration.get(generation);
        if (producer == null) {
            FieldInfos visible = generation < 0 ? fields : new FieldInfos(new FieldInfo[] {field});
            producer = codec.docValuesFormat()
                    .fieldsProducer(new SegmentReadState(
                            directory(generation), segment, visible, IOContext.DEFAULT, suffix(generation)));
            docValuesByGeneration.put(generation, producer);
        }
        return producer.getNumeric(field);
    }

    /**
     * Compares the checksums of all files that {@link #read} uses. That reads them twice, but no damaged document
     * reaches Diagon.
     */
    void verify() throws IOException {
        storedFields.checkIntegrity();
        numbers(SOFT_DELETES);
        numbers("_version");
        for (DocValuesProducer producer : docValuesByGeneration.values()) {
            producer.checkIntegrity();
        }
    }

    /** OpenSearch keeps deleted and replaced documents live, and marks them by a doc value. */
    private FixedBitSet liveDocs() throws IOException {
        FixedBitSet live = new FixedBitSet(segment.maxDoc());
        live.set(0, segment.maxDoc());
        if (commit.hasDeletions()) {
            codec.liveDocsFormat()
                    .readLiveDocs(segment.dir, commit, IOContext.READONCE)
                    .applyMask(live, 0);
        }
        NumericDocValues deleted = numbers(SOFT_DELETES);
        while (deleted != null && deleted.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            live.clear(deleted.docID());
        }
        if (live.cardinality() != segment.maxDoc() - commit.getDelCount() - commit.getSoftDelCount()) {
            throw new CorruptIndexException("the number of deleted documents differs from the commit", segment.name);
        }
        return live;
    }

    /**
     * Reads the live documents in [from, to). Nested documents have no stored id, and are part of their parent's
     * source.
     */
    void read(String index, int from, int to, Consumer<Document> sink) throws IOException {
        FixedBitSet live = liveDocs();
        NumericDocValues versions = numbers("_version");
        StoredFieldsReader sequential = storedFields.getMergeInstance(); // it decompresses each block once
        for (int doc = from; doc < to; doc++) {
            if (!live.get(doc)) {
                continue;
            }
            StoredDocument stored = new StoredDocument();
            sequential.document(doc, stored);
            if (stored.id != null) {
                if (versions == null || !versions.advanceExact(doc)) {
                    throw new CorruptIndexException("a document has no version", segment.name);
                }
                sink.accept(new Document(index, stored.id, stored.routing, versions.longValue(), -1, stored.source));
            }
        }
    }

    @Override
    public void close() throws IOException {
        IOUtils.close(docValuesByGeneration.values());
        IOUtils.close(storedFields, files);
    }
}
