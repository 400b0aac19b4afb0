package io.diagon.coordinator.api.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.diagon.coordinator.core.search.model.EncodedDocument;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.SortValue;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.NumberOutput;
import tools.jackson.core.json.UTF8JsonGenerator;

/**
 * Writes the most common hits as runs of bytes: those with only an id, a source, a score and whole numbers as sort
 * values. It copies from their encoding, and writes the same bytes as {@link HitWriter}.
 */
final class PlainHits {
    /** A run fits into the buffer of the generator. */
    private static final int RUN_BYTES = 2 << 10;
    /** A number, or all other text around the values of a hit. */
    private static final int ROOM_BYTES = 96;

    private static final int ID_TAG = FetchedDocument.ID_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int SOURCE_TAG =
            FetchedDocument.SOURCE_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final byte[] SCORE = "\",\"_score\":".getBytes(UTF_8);
    private static final byte[] NULL = "null".getBytes(UTF_8);
    private static final byte[] SOURCE = ",\"_source\":".getBytes(UTF_8);
    private static final byte[] SORT = ",\"sort\":[".getBytes(UTF_8);

    private final int sortFields;
    private final JsonGenerator json;
    private String index = "";
    /** The start of a hit of that index, up to its id; empty if the name needs escapes. */
    private byte[] head = {};

    private byte[] run = new byte[2 * RUN_BYTES];
    private int size;

    PlainHits(int sortFields, JsonGenerator json) {
        this.sortFields = sortFields;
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
                && fetch.getSource()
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
        if (size > 0) { // without the last comma
            RawJson.write(json, UnsafeByteOperations.unsafeWrap(run, 0, size - 1));
        }
        size = 0;
    }

    private boolean tryAdd(SearchHit hit, byte[] document) {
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
        if (head.length == 0 || !isPlainText(document, 2, 2 + document[1])) {
            return false;
        }
        int needed = size + head.length + document.length + ROOM_BYTES * (1 + sortFields);
        if (needed > run.length) {
            run = Arrays.copyOf(run, 2 * needed);
        }
        add(head);
        add(document, 2, document[1]);
        add(SCORE);
        add(Float.isNaN(hit.score()) ? NULL : Float.toString(hit.score()).getBytes(UTF_8));
        add(SOURCE);
        add(document, source, document.length - source);
        SortKey key = hit.sortKey();
        if (key != null && sortFields > 0 && !tryAdd(key)) {
            return false;
        }
        run[size++] = '}';
        run[size++] = ',';
        return true;
    }

    private boolean tryAdd(SortKey key) {
        add(SORT);
        for (int i = 0; i < sortFields; i++) {
            SortValue value = i < key.getValuesCount() ? key.getValues(i) : SortValue.getDefaultInstance();
            if (!value.hasLongValue()) {
                return false;
            }
            size = NumberOutput.outputLong(value.getLongValue(), run, size);
            run[size++] = ',';
        }
        run[size - 1] = ']';
        return true;
    }

    /** Returns -1 unless the document is only an id of less than 128 bytes and a source of less than 16 KiB. */
    private static int sourceOffset(byte[] document) {
        if (document.length < 2 || document[0] != ID_TAG || document[1] < 0) {
            return -1;
        }
        int at = 2 + document[1];
        if (at + 2 >= document.length || document[at++] != SOURCE_TAG) {
            return -1;
        }
        int length = document[at++];
        if (length < 0) {
            length = (length & 0x7F) | document[at++] << 7;
        }
        return at + length == document.length ? at : -1;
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
        add(bytes, 0, bytes.length);
    }

    private void add(byte[] bytes, int from, int length) {
        System.arraycopy(bytes, from, run, size, length);
        size += length;
    }
}
