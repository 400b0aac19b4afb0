package io.diagon.coordinator.api.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.WireFormat;
import io.diagon.coordinator.core.search.model.EncodedDocument;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.SortField;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.io.NumberOutput;
import tools.jackson.core.json.UTF8JsonGenerator;

/**
 * Writes the most common hits as runs of bytes: those with only an id, a source, a score and whole numbers as sort
 * values. It copies from their encoding, and writes the same bytes as {@link HitWriter}, whose calls of the
 * generator took a fifth of the time of an export.
 */
final class PlainHits {
    /** A run stays in the fastest cache of the processor. */
    private static final int RUN_BYTES = 8 << 10;
    /** A number, or all other text around the values of a hit. */
    private static final int ROOM_BYTES = 96;

    private static final int ID_TAG = FetchedDocument.ID_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int SOURCE_TAG =
            FetchedDocument.SOURCE_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private static final byte[] SCORE = "\",\"_score\":".getBytes(UTF_8);
    private static final byte[] NULL = "null".getBytes(UTF_8);
    private static final byte[] SOURCE = ",\"_source\":".getBytes(UTF_8);
    private static final byte[] SORT = ",\"sort\":[".getBytes(UTF_8);

    private final boolean withSource;
    private final long[] sortValues;
    private final JsonGenerator json;
    private String index = "";
    /** The start of a hit of that index, up to its id; empty if the name needs escapes. */
    private byte[] head = {};

    private byte[] run = {};
    private int size;

    PlainHits(boolean withSource, int sortFields, JsonGenerator json) {
        this.withSource = withSource;
        this.sortValues = new long[sortFields];
        this.json = json;
    }

    /** Other generators convert, indent or filter each value. */
    static boolean canWrite(FetchSpec fetch, List<SortField> sort, JsonGenerator json) {
        for (SortField field : sort) {
            if (!field.getFormat().isEmpty()) {
                return false;
            }
        }
        return json instanceof UTF8JsonGenerator
                && json.getPrettyPrinter() == null
                && !fetch.getWithoutIds()
                && !fetch.getVersion()
                && !fetch.getSeqNoAndPrimaryTerm();
    }

    /** @param others writes the hits that are not plain */
    void write(List<SearchHit> hits, Consumer<SearchHit> others) {
        for (SearchHit hit : hits) {
            int before = size;
            if (!(hit.decoder() instanceof EncodedDocument document) || !tryAdd(hit, document.bytes())) {
                size = before;
                flush();
                others.accept(hit);
            } else if (size >= RUN_BYTES) {
                flush();
            }
        }
        flush();
    }

    private void flush() {
        if (size == 0) {
            return;
        }
        json.writeRawValue("").flush(); // the generator writes the comma before the run
        try {
            ((OutputStream) json.streamWriteOutputTarget()).write(run, 0, size - 1); // without the last comma
        } catch (IOException failure) {
            throw JacksonIOException.construct(failure);
        }
        size = 0;
    }

    private boolean tryAdd(SearchHit hit, ByteString document) {
        int source = sourceOffset(document);
        if (source < 0 || !hit.group().isEmpty() || Float.isInfinite(hit.score())) {
            return false;
        }
        String name = hit.shardResult().shard().id().getIndexName();
        if (!name.equals(index)) {
            byte[] bytes = name.getBytes(UTF_8);
            head = isPlainText(bytes, 0, bytes.length)
                    ? ("{\"_index\":\"" + name + "\",\"_id\":\"").getBytes(UTF_8)
                    : new byte[0];
            index = name;
        }

        int needed = size + head.length + document.size() + ROOM_BYTES * (1 + sortValues.length);
        if (needed > run.length) {
            run = Arrays.copyOf(run, Math.max(2 * needed, RUN_BYTES / 2));
        }
        add(head);
        int id = size;
        add(document.substring(2, 2 + document.byteAt(1)));
        if (head.length == 0 || !isPlainText(run, id, size)) {
            return false;
        }
        add(SCORE);
        add(Float.isNaN(hit.score()) ? NULL : Float.toString(hit.score()).getBytes(UTF_8));
        if (withSource && source < document.size()) {
            add(SOURCE);
            add(document.substring(source));
        }
        if (sortValues.length > 0 && !hit.shardResult().sortKeys().isEmpty() && !tryAddSort(hit)) {
            return false;
        }
        run[size++] = '}';
        run[size++] = ',';
        return true;
    }

    private boolean tryAddSort(SearchHit hit) {
        if (!hit.shardResult().tryReadSortKey(hit.position(), sortValues)) {
            return false;
        }
        add(SORT);
        for (long value : sortValues) {
            size = NumberOutput.outputLong(value, run, size);
            run[size++] = ',';
        }
        run[size - 1] = ']';
        return true;
    }

    /** Returns -1 unless the document is only an id of less than 128 bytes and perhaps a source of less than 16 KiB. */
    private static int sourceOffset(ByteString document) {
        if (document.size() < 2 || document.byteAt(0) != ID_TAG || document.byteAt(1) < 0) {
            return -1;
        }
        int at = 2 + document.byteAt(1);
        if (at == document.size()) {
            return at;
        }
        if (at + 2 >= document.size() || document.byteAt(at++) != SOURCE_TAG) {
            return -1;
        }
        int length = document.byteAt(at++);
        if (length < 0) {
            length = (length & 0x7F) | document.byteAt(at++) << 7;
        }
        return at + length == document.size() ? at : -1;
    }

    /** Whether it is ASCII that needs no escapes. */
    private static boolean isPlainText(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] < ' ' || bytes[i] == '"' || bytes[i] == '\\' || bytes[i] == '/') {
                return false;
            }
        }
        return true;
    }

    private void add(byte[] bytes) {
        System.arraycopy(bytes, 0, run, size, bytes.length);
        size += bytes.length;
    }

    private void add(ByteString bytes) {
        bytes.copyTo(run, size);
        size += bytes.size();
    }
}
