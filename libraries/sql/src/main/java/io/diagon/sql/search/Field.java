package io.diagon.sql.search;

import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.sql.table.Encoding;
import io.diagon.sql.value.Type;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A column of an {@link IndexTable}.
 *
 * @param label the name of its type in responses
 * @param path in the source, or the name of the field for the other origins
 * @param twin the field whose terms and doc values are the values of this column; empty: none
 * @param form of the values of the twin
 * @param maxLength the twin lacks longer values
 * @param isInStar whether {@code *} selects it
 */
public record Field(
        String name,
        Type type,
        String label,
        Origin origin,
        String path,
        String twin,
        Encoding.Form form,
        int maxLength,
        boolean isInStar) {
    public enum Origin {
        /** The source lacks its values, as those of a multi-field. Several are sorted, and texts have no duplicates. */
        DOC_VALUES,
        /** The source. The doc values are the same, unless the source has an array. */
        SOURCE_OR_DOC_VALUES,
        /** The source. The doc values have the {@code null_value} of the mapping instead of its nulls. */
        SOURCE_WITH_NULLS,
        SOURCE,
        /** The mapping keeps it out of the source. A query that needs its values in the coordinator fails. */
        EXCLUDED,
        /** The hit itself, such as its id. */
        HIT;

        boolean hasDocValues() {
            return this == DOC_VALUES || this == SOURCE_OR_DOC_VALUES || this == SOURCE_WITH_NULLS;
        }

        boolean readsSource() {
            return this == SOURCE || this == SOURCE_OR_DOC_VALUES || this == SOURCE_WITH_NULLS;
        }
    }

    static final List<Field> OF_HITS = List.of(
            ofHit("_id", Type.KEYWORD),
            ofHit("_index", Type.KEYWORD),
            ofHit("_routing", Type.KEYWORD),
            ofHit("_score", Type.FLOAT),
            ofHit("_sort", Type.LONG),
            ofHit(Highlights.COLUMN, Type.STRUCT));

    private static Field ofHit(String name, Type type) {
        return new Field(
                name, type, type.toString(), Origin.HIT, name, "", Encoding.Form.PLAIN, Integer.MAX_VALUE, false);
    }

    /**
     * @param path of the values in the source. A multi-field has that of its parent
     * @param isPlain whether its place in the source alone gives the field its values: it is in no nested object, and
     *     no other field is copied to it
     */
    static Field of(String name, String path, FieldMapping mapping, boolean isNested, boolean isPlain) {
        Type type = typeOf(mapping);
        String label =
                switch (mapping.getType()) {
                    case DATE, DATE_NANOS -> type.toString();
                    case MATCH_ONLY_TEXT -> "text";
                    default -> mapping.getType().name().toLowerCase(Locale.ROOT);
                };
        boolean isInStar = name.equals(mapping.getName());
        boolean isMultiField = !name.equals(path);
        boolean hasValuesAsSent = mapping.getNormalizer().isEmpty() && mapping.getIgnoreAbove() == 0;
        if (!isNested && isColumn(mapping) && (hasValuesAsSent || isMultiField)) {
            String twin = mapping.getNormalizer().isEmpty() && type != Type.TIME ? name : "";
            Encoding.Form form =
                    switch (mapping.getType()) {
                        case DATE_NANOS -> Encoding.Form.NANOS;
                        case IP -> Encoding.Form.IP;
                        default -> Encoding.Form.PLAIN;
                    };
            Origin origin = !isPlain || mapping.getType() == FieldType.CONSTANT_KEYWORD
                    ? Origin.DOC_VALUES
                    : mapping.hasNullValue() ? Origin.SOURCE_WITH_NULLS : Origin.SOURCE_OR_DOC_VALUES;
            return new Field(name, type, label, origin, name, twin, form, Integer.MAX_VALUE, isInStar);
        }

        Optional<FieldMapping> twin = Stream.concat(Stream.of(mapping), mapping.getFieldsList().stream())
                .filter(each ->
                        isPlain && type == Type.KEYWORD && each.getType() == FieldType.KEYWORD && isColumn(each))
                .filter(each -> each.getNormalizer().isEmpty() && !each.hasNullValue())
                .findFirst();
        return new Field(
                name,
                type,
                label,
                Origin.SOURCE,
                path,
                twin.map(each -> each.equals(mapping) ? name : name + "." + each.getName())
                        .orElse(""),
                Encoding.Form.PLAIN,
                twin.map(FieldMapping::getIgnoreAbove)
                        .filter(limit -> limit > 0)
                        .orElse(Integer.MAX_VALUE),
                isInStar);
    }

    /** Whether the field has doc values that lose no digits. */
    private static boolean isColumn(FieldMapping mapping) {
        return (!mapping.hasDocValues() || mapping.getDocValues())
                && switch (mapping.getType()) {
                    case KEYWORD,
                            CONSTANT_KEYWORD,
                            IP,
                            LONG,
                            INTEGER,
                            SHORT,
                            BYTE,
                            DOUBLE,
                            FLOAT,
                            BOOLEAN,
                            DATE,
                            DATE_NANOS -> true;
                    default -> false;
                };
    }

    static Type typeOf(FieldMapping mapping) {
        return switch (mapping.getType()) {
            case TEXT, MATCH_ONLY_TEXT, SEARCH_AS_YOU_TYPE, KEYWORD, CONSTANT_KEYWORD, WILDCARD, IP, BINARY ->
                Type.KEYWORD;
            case LONG -> Type.LONG;
            case INTEGER, SHORT, BYTE -> Type.INTEGER;
            case FLOAT, HALF_FLOAT -> Type.FLOAT;
            case DOUBLE, SCALED_FLOAT, UNSIGNED_LONG -> Type.DOUBLE;
            case BOOLEAN -> Type.BOOLEAN;
            case DATE, DATE_NANOS -> DateTypes.of(mapping.getFormat());
            default -> Type.STRUCT;
        };
    }

    /** As in a mapping. */
    String twinType() {
        return switch (form) {
            case NANOS -> "date_nanos";
            case IP -> "ip";
            case PLAIN -> type == Type.KEYWORD ? "keyword" : type.isTemporal() ? "date" : label;
        };
    }

    Encoding encoding() {
        return new Encoding(type, form, 1);
    }

    /** The same field in an index whose source lacks it. */
    Field withoutSource() {
        return origin.hasDocValues()
                ? new Field(name, type, label, Origin.DOC_VALUES, path, twin, form, maxLength, isInStar)
                : new Field(name, type, label, Origin.EXCLUDED, path, twin, form, maxLength, false);
    }

    Field asAlias(String alias) {
        return new Field(
                alias,
                type,
                label,
                origin,
                path,
                twin,
                form,
                maxLength,
                alias.indexOf('.') < 0 && origin != Origin.EXCLUDED);
    }

    /**
     * Combines the fields with one name in two indices. If their types differ, the source gives the values, and no
     * search can compare them.
     */
    Field merge(Field other) {
        if (equals(other)) {
            return this;
        }
        Type wider = type.widest(other.type);
        boolean isExcluded = origin == Origin.EXCLUDED || other.origin == Origin.EXCLUDED;
        Set<Origin> origins = EnumSet.of(origin, other.origin);
        boolean areAlike = (type == other.type || wider == Type.TIMESTAMP)
                && origins.stream().allMatch(Origin::hasDocValues);
        Origin common = isExcluded
                ? Origin.EXCLUDED
                : !areAlike
                        ? Origin.SOURCE
                        : origins.contains(Origin.DOC_VALUES)
                                ? Origin.DOC_VALUES
                                : origin == other.origin ? origin : Origin.SOURCE_WITH_NULLS;
        return new Field(
                name,
                wider,
                type == other.type ? label : wider.toString(),
                common,
                path,
                (label.equals(other.label) || wider == Type.TIMESTAMP) && twin.equals(other.twin) && form == other.form
                        ? twin
                        : "",
                form,
                Math.min(maxLength, other.maxLength),
                isInStar && !isExcluded);
    }
}
