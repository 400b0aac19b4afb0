package io.diagon.script.runtime;

import io.diagon.date.DateFormat;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.FieldValues;
import io.diagon.protocol.search.SortValue;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.document.InetAddressPoint;
import org.opensearch.common.network.InetAddresses;

/** {@code params._fields[field]}: the stored values of a field. It is a list, so that the sandbox can measure it. */
public final class StoredValues extends AbstractList<Object> {
    private final List<Object> values = new ArrayList<>();

    /** @param type the name of the field's type, which decides the class of a number */
    public StoredValues(FetchedDocument document, String field, String type) {
        String metadata =
                field.equals("_id") ? document.getId() : field.equals("_routing") ? document.getRouting() : "";
        if (!metadata.isEmpty()) {
            values.add(metadata);
        }
        for (FieldValues stored : document.getFieldsList()) {
            if (stored.getFormat().getKind() == ValueFormat.Kind.GEO_POINT) { // JSON strings: "latitude, longitude"
                stored.getObjectsList()
                        .forEach(point -> values.add(point.toStringUtf8().replace("\"", "")));
            } else if (stored.getObjectsCount() + stored.getRangesCount() > 0) {
                throw new IllegalArgumentException("scripts can not read fields of type [" + type + "]");
            }
            stored.getValuesList().forEach(value -> values.add(decode(value, stored.getFormat(), type)));
        }
    }

    private static Object decode(SortValue value, ValueFormat format, String type) {
        long whole = value.getLongValue();
        return switch (format.getKind()) {
            case STRING, GEO_POINT, KIND_UNSPECIFIED, UNRECOGNIZED ->
                value.getStringValue().toStringUtf8();
            case IP ->
                InetAddresses.toAddrString(
                        InetAddressPoint.decode(value.getStringValue().toByteArray()));
            case BOOLEAN -> whole != 0;
            case DATE -> date(Instant.ofEpochMilli(whole), format);
            case DATE_NANOS -> date(Instant.EPOCH.plusNanos(whole), format);
            case UNSIGNED_LONG -> new BigInteger(Long.toUnsignedString(value.getUnsignedLongValue()));

            case LONG, DOUBLE ->
                switch (type) {
                    case "byte" -> (byte) whole;
                    case "short" -> (short) whole;
                    case "integer", "token_count" -> (int) whole;
                    case "float", "half_float" -> (float) value.getDoubleValue();
                    default -> value.hasDoubleValue() ? (Object) value.getDoubleValue() : (Object) whole;
                };
        };
    }

    private static String date(Instant time, ValueFormat format) {
        return DateFormat.of(format.getPattern(), format.getLocale()).format(time.atZone(ZoneOffset.UTC));
    }

    /** The first value. Fails if there is none. */
    public Object getValue() {
        return get(0);
    }

    /** All values, in the order of the document. */
    public List<Object> getValues() {
        return values;
    }

    @Override
    public Object get(int index) {
        return values.get(index);
    }

    @Override
    public int size() {
        return values.size();
    }
}
