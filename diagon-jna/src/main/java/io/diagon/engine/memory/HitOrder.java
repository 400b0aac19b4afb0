package io.diagon.engine.memory;

import com.google.protobuf.ByteString;
import io.diagon.engine.memory.MemorySchema.Field;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.SortValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.apache.lucene.util.BytesRef;

/** Sorts hits by the sort fields of a request, or by score, and then by document. */
final class HitOrder implements Comparator<HitOrder.Hit> {
    private static final Field ID = new Field(
            "_id", FieldMapping.newBuilder().setType(FieldType.KEYWORD).build());

    private final List<Key> keys;
    /** Only hits after these values are wanted; empty: all. */
    private final List<SortValue> searchAfter = new ArrayList<>();

    private final int ordinal;

    /** @param field what the sort reads; not used when it is by score or document */
    private record Key(SortField sort, Field field) {
        static Key of(SortField sort, MemorySchema schema) {
            String name = sort.getField();
            Field field = sort.getKeyCase() != SortField.KeyCase.FIELD || name.equals("_id") ? ID : schema.find(name);
            if (field == null) {
                var type = FieldType.getDescriptor()
                        .findValueByName(sort.getUnmappedType().toUpperCase(Locale.ROOT));
                if (type == null) {
                    throw new SearchException(
                            ErrorCode.QUERY_SHARD, "No mapping found for [" + name + "] in order to sort on");
                }
                FieldMapping unmapped =
                        FieldMapping.newBuilder().setTypeValue(type.getNumber()).build();
                UnsupportedFeatures.check(unmapped);
                field = new Field(name, unmapped);
            }
            Aggregations.requireDocValues(field);
            return new Key(sort, field);
        }

        ValueFormat format() {
            return switch (sort.getKeyCase()) {
                case FIELD -> field.format();
                case SCORE -> ValueFormat.getDefaultInstance();
                default ->
                    ValueFormat.newBuilder().setKind(ValueFormat.Kind.LONG).build();
            };
        }

        SortValue value(MemoryDocument document) {
            if (field.equals(ID)) {
                return encode(new BytesRef(document.id()));
            }
            List<Comparable<?>> values = document.values(field);
            if (values.isEmpty()) {
                return missing();
            }
            boolean greatest = sort.getMode() == SortField.Mode.MAX
                    || sort.getMode() == SortField.Mode.MODE_UNSPECIFIED && sort.getDescending();
            return encode(greatest ? values.getLast() : values.getFirst());
        }

        private SortValue missing() {
            if (sort.hasMissingValue()) {
                return encode(FieldValues.docValue(field, FieldValues.plain(sort.getMissingValue())));
            }
            if (field.hasByteValues()) {
                return SortValue.newBuilder().setNullValue(true).build();
            }
            boolean least = sort.getMissingFirst() != sort.getDescending();
            if (field.hasDoubles()) {
                return encode(least ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
            }
            return switch (field.type()) {
                case INTEGER, SHORT, BYTE, BOOLEAN -> encode((long) (least ? Integer.MIN_VALUE : Integer.MAX_VALUE));
                default -> encode(least ? Long.MIN_VALUE : Long.MAX_VALUE);
            };
        }

        /** Converts a value that a client sends back, such as a date as text. */
        SortValue searchAfter(SortValue given) {
            if (sort.getKeyCase() != SortField.KeyCase.FIELD || field.equals(ID)) {
                return given;
            }
            return switch (given.getKindCase()) {
                case LONG_VALUE ->
                    field.hasDoubles()
                            ? encode((double) given.getLongValue())
                            : field.hasByteValues() ? encode(new BytesRef(given.getLongValue() + "")) : given;
                case DOUBLE_VALUE -> field.hasDoubles() ? given : encode((long) given.getDoubleValue());
                case STRING_VALUE -> {
                    boolean address = field.type() == FieldType.IP
                            && given.getStringValue().size() == 16;
                    yield field.type() == FieldType.KEYWORD || address
                            ? given
                            : encode(FieldValues.docValue(
                                    field, given.getStringValue().toStringUtf8()));
                }
                default -> missing();
            };
        }

        int compare(SortValue left, SortValue right) {
            if (left.hasNullValue() || right.hasNullValue()) {
                int compared = Boolean.compare(left.hasNullValue(), right.hasNullValue());
                return sort.getMissingFirst() ? -compared : compared;
            }
            int compared =
                    switch (left.getKindCase()) {
                        case LONG_VALUE -> Long.compare(left.getLongValue(), right.getLongValue());
                        case DOUBLE_VALUE -> Double.compare(left.getDoubleValue(), right.getDoubleValue());
                        case SCORE -> Float.compare(left.getScore(), right.getScore());
                        default ->
                            ByteString.unsignedLexicographicalComparator()
                                    .compare(left.getStringValue(), right.getStringValue());
                    };
            return sort.getDescending() ? -compared : compared;
        }

        private static SortValue encode(Comparable<?> value) {
            SortValue.Builder result = SortValue.newBuilder();
            return switch (value) {
                case Long number -> result.setLongValue(number).build();
                case Double number -> result.setDoubleValue(number).build();
                default -> {
                    BytesRef bytes = (BytesRef) value;
                    yield result.setStringValue(ByteString.copyFrom(bytes.bytes, bytes.offset, bytes.length))
                            .build();
                }
            };
        }
    }

    /** @param ordinal of the shard in the search, for {@code _shard_doc} */
    HitOrder(ShardSearchRequest request, MemorySchema schema, int ordinal) {
        this.keys =
                request.getSortList().stream().map(sort -> Key.of(sort, schema)).toList();
        for (int i = 0; i < request.getSearchAfterCount(); i++) {
            SortValue given = request.getSearchAfter(i);
            searchAfter.add(keys.isEmpty() ? given : keys.get(i).searchAfter(given));
        }
        this.ordinal = ordinal;
    }

    record Hit(int doc, float score, SortKey key) {}

    Hit hit(int doc, float score, MemoryDocument document) {
        SortKey.Builder values = SortKey.newBuilder();
        for (Key key : keys) {
            values.addValues(
                    switch (key.sort.getKeyCase()) {
                        case SCORE -> SortValue.newBuilder().setScore(score).build();
                        case DOC -> SortValue.newBuilder().setLongValue(doc).build();
                        case SHARD_DOC ->
                            SortValue.newBuilder()
                                    .setLongValue((long) ordinal << 32 | doc)
                                    .build();
                        case FIELD -> key.value(document);
                        case SCRIPT, COMPUTED, KEY_NOT_SET ->
                            throw new SearchException(ErrorCode.PARSING, "sort field without a key");
                    });
        }
        return new Hit(doc, score, values.build());
    }

    List<ValueFormat> formats() {
        return keys.stream().map(Key::format).toList();
    }

    @Override
    public int compare(Hit left, Hit right) {
        int compared = keys.isEmpty()
                ? Float.compare(right.score, left.score)
                : compare(left.key.getValuesList(), right.key.getValuesList());
        return compared != 0 ? compared : Integer.compare(left.doc, right.doc);
    }

    boolean isAfter(Hit hit) {
        if (searchAfter.isEmpty()) {
            return true;
        }
        return keys.isEmpty()
                ? hit.score < searchAfter.getFirst().getScore()
                : compare(hit.key.getValuesList(), searchAfter) > 0;
    }

    private int compare(List<SortValue> left, List<SortValue> right) {
        for (int i = 0; i < keys.size(); i++) {
            int compared = keys.get(i).compare(left.get(i), right.get(i));
            if (compared != 0) {
                return compared;
            }
        }
        return 0;
    }
}
