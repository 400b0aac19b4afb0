package io.diagon.sql.search;

import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.FieldValues;
import io.diagon.protocol.search.HighlightedField;
import io.diagon.protocol.search.SortValue;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.table.Encoding;
import io.diagon.sql.value.JsonValues;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the columns of one hit. */
final class HitValues {
    /** OpenSearch shows this in {@code _sort}. */
    private static final long SORT_VALUE = -2;

    private final Cluster.Hit hit;
    private @Nullable Object source;

    HitValues(Cluster.Hit hit) {
        this.hit = hit;
    }

    Object[] row(List<Field> columns) {
        Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            Field field = columns.get(i);
            row[i] = switch (field.origin()) {
                case DOC_VALUES, FIELDS -> fetched(field);
                case SOURCE -> fromSource(field);
                case EXCLUDED ->
                    throw SearchException.invalid(
                            "the mapping excludes a field from _source, and the query cannot use doc values for it ["
                                    + field.name() + "]");
                case HIT -> ofHit(field.name());
            };
        }
        return row;
    }

    private @Nullable Object fetched(Field field) {
        for (FieldValues found : hit.document().getFieldsList()) {
            if (found.getField().equals(field.path()) && found.getValuesCount() > 0) {
                return found.getValuesCount() == 1
                        ? value(found.getValues(0), found.getFormat(), field.type())
                        : found.getValuesList().stream()
                                .map(each -> value(each, found.getFormat(), field.type()))
                                .toList();
            }
        }
        return null;
    }

    private static Object value(SortValue value, ValueFormat format, Type type) {
        Encoding encoding = new Encoding(
                type,
                switch (format.getKind()) {
                    case DATE_NANOS -> Encoding.Form.NANOS;
                    case IP -> Encoding.Form.IP;
                    default -> Encoding.Form.PLAIN;
                },
                1);
        return switch (value.getKindCase()) {
            case STRING_VALUE -> encoding.decode(value.getStringValue());
            case DOUBLE_VALUE -> Objects.requireNonNull(Values.convert(value.getDoubleValue(), type));
            default -> encoding.decode(value.getLongValue());
        };
    }

    private @Nullable Object fromSource(Field field) {
        if (source == null) {
            source = JsonValues.parse(hit.document().getSource());
        }
        Object value = JsonValues.at(source, field.path());
        if (field.label().equals("geo_point") && value instanceof List<?> several) {
            return points(several);
        }
        return field.label().equals("nested") && value instanceof Map
                ? List.of(value)
                : Values.convert(value, field.type());
    }

    /** An array of a longitude and a latitude is one value. */
    private static Object points(List<?> values) {
        List<Object> points = new ArrayList<>();
        for (Iterator<?> each = values.iterator(); each.hasNext(); ) {
            Object next = each.next();
            if (!(next instanceof Number)) {
                points.add(next);
            } else if (each.hasNext()) { // a single number at the end is an altitude
                points.add(new TreeMap<>(Map.of("lon", next, "lat", each.next())));
            }
        }
        return points.size() == 1 ? points.getFirst() : points;
    }

    private @Nullable Object ofHit(String name) {
        FetchedDocument document = hit.document();
        return switch (name) {
            case "_id" -> document.getId();
            case "_index" -> hit.index();
            case "_routing" -> document.getRouting().isEmpty() ? null : document.getRouting();
            case "_score" -> (double) hit.score();
            case "_sort" -> SORT_VALUE;
            default ->
                document.getHighlightsList().stream()
                        .collect(Collectors.toMap(
                                HighlightedField::getField, field -> List.copyOf(field.getFragmentsList())));
        };
    }
}
