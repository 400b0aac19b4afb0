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
 * @param copiedFrom the paths in the source that give the order of {@link Origin#DOC_VALUES}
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
        boolean isInStar,
        List<String> copiedFrom) {
    public enum Origin {
        /** The source lacks its values, or has them at other paths, as those of a multi-field. */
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

    /** A metadata field. */
    public static Field ofHit(String name, Type type) {
        return new Field(
                name,
                type,
                type.toString(),
                Origin.HIT,
                name,
                "",
                Encoding.Form.PLAIN,
                Integer.MAX_VALUE,
                false,
                List.of());
    }

    /**
     * @param path of the values in the source. A multi-field has that of its parent
     * @param copiedFrom the paths of its values, if it is a multi-field or a target of {@code copy_to}
     */
    static Field of(String name, String path, FieldMapping mapping, boolean isNested, List<String> copiedFrom) {
        boolean isPlain = !isNested && copiedFrom.isEmpty();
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
            return new Field(name, type, label, origin, name, twin, form, Integer.MAX_VALUE, isInStar, copiedFrom);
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
                isInStar,
                List.of());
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
            case UNSIGNED_LONG -> Type.UNSIGNED_LONG;
            case DOUBLE, SCALED_FLOAT -> Type.DOUBLE;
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

    /** The parts of the source that a hit needs for this column. */
    List<String> sourcePaths() {
        return origin.readsSource() ? List.of(path) : copiedFrom;
    }

    /**
     * Whether a shard can return the values as a column, or refuse. It looks for arrays only at the twin and its
     * parents.
     */
    boolean mayComeAsColumn() {
        return !twin.isEmpty()
                && origin != Origin.SOURCE_WITH_NULLS
                && copiedFrom.stream().allMatch(each -> twin.startsWith(each + "."));
    }

    Encoding encoding() {
        return new Encoding(type, form, 1);
    }

    /** The same field in an index whose source lacks it. */
    Field withoutSource() {
        return origin.hasDocValues()
                ? new Field(name, type, label, Origin.DOC_VALUES, path, twin, form, maxLength, isInStar, List.of())
                : new Field(name, type, label, Origin.EXCLUDED, path, twin, form, maxLength, false, List.of());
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
                alias.indexOf('.') < 0 && origin != Origin.EXCLUDED,
                copiedFrom);
    }

    /**
     * Combines the fields with one name in two indices. If their types differ, the source gives the values, and no
     * search can compare them.
     */
    Field merge(Field other) {
        if (equals(other)) {
            return this;
        }
        // A float would lose digits of the whole numbers.
        Type wider =
                type != other.type && type.widest(other.type) == Type.FLOAT ? Type.DOUBLE : type.widest(other.type);
        boolean isExcluded = origin == Origin.EXCLUDED || other.origin == Origin.EXCLUDED;
        Set<Origin> origins = EnumSet.of(origin, other.origin);
        boolean areAlike = path.equals(other.path)
                && (type == other.type || wider == Type.TIMESTAMP)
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
                other.label.equals("nested")
                        ? other.label
                        : type == other.type && (!label.equals("ip") || label.equals(other.label))
                                ? label
                                : wider.toString(),
                common,
                path.equals(other.path) ? path : name,
                (label.equals(other.label) || wider == Type.TIMESTAMP) && twin.equals(other.twin) && form == other.form
                        ? twin
                        : "",
                form,
                Math.min(maxLength, other.maxLength),
                isInStar && !isExcluded,
                common == Origin.DOC_VALUES
                                && !sourcePaths().isEmpty()
                                && !other.sourcePaths().isEmpty()
                        ? Stream.concat(sourcePaths().stream(), other.sourcePaths().stream())
                                .distinct()
                                .toList()
                        : List.of());
    }
}
