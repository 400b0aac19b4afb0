package io.diagon.sql.export;

import com.google.common.collect.Sets;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.sql.search.Field;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Chooses the columns of an export, and one type for each in all indices. */
final class Columns {
    private final Map<String, MergedField> fields = new HashMap<>();
    private final Set<String> selectable = new TreeSet<>();
    private final Set<String> unreadable = new HashSet<>();

    /** @param isExact whether queries see the values of the column */
    private record MergedField(ColumnType type, Set<FieldType> mapped, boolean isExact) {
        MergedField merge(MergedField other) {
            return new MergedField(
                    type.widest(other.type),
                    EnumSet.copyOf(Sets.union(mapped, other.mapped)),
                    isExact && other.isExact && mapped.equals(other.mapped));
        }
    }

    Columns(Collection<IndexMetadata> indices, boolean hasMaskedTexts) {
        Set<IndexMapping> seen = new HashSet<>();
        for (IndexMetadata index : indices) {
            if (seen.add(index.getMapping())) {
                add(new IndexFields(index), hasMaskedTexts);
            }
        }
        IndexFields.METADATA.forEach(name -> fields.put(
                name,
                new MergedField(name.equals(IndexFields.SOURCE) ? ColumnType.JSON : ColumnType.TEXT, Set.of(), false)));
    }

    private void add(IndexFields index, boolean hasMaskedTexts) {
        selectable.addAll(index.selectable);
        if (!index.hasSource()) {
            unreadable.add(IndexFields.SOURCE);
        }
        index.byName.forEach((name, field) -> {
            FieldType mapped = index.typeOf(name);
            boolean isExact = field.origin() == Field.Origin.SOURCE_OR_DOC_VALUES
                    && mapped != FieldType.IP
                    && !(hasMaskedTexts && typeOf(mapped, field) == ColumnType.TEXT)
                    && !index.mayBeMappedLate(field);
            fields.merge(name, new MergedField(typeOf(mapped, field), Set.of(mapped), isExact), MergedField::merge);
            if (field.origin() == Field.Origin.EXCLUDED) {
                unreadable.add(name);
            }
        });
    }

    private static ColumnType typeOf(FieldType mapped, Field field) {
        return switch (mapped) {
            case DATE -> ColumnType.MILLIS;
            case DATE_NANOS -> ColumnType.NANOS;
            case KNN_VECTOR, RANK_FEATURE -> ColumnType.FLOAT32;
            case VERSION, SEMANTIC, ICU_COLLATION_KEYWORD -> ColumnType.TEXT;
            default -> ColumnType.of(field.type());
        };
    }

    /** Both lists have names and patterns. */
    List<Column> select(List<String> wanted, List<String> arrays) {
        Set<String> names = expand(wanted, selectable);
        Set<String> lists = expand(arrays, names);
        return names.stream().map(name -> column(name, lists.contains(name))).toList();
    }

    private Set<String> expand(List<String> patterns, Set<String> among) {
        Set<String> names = new LinkedHashSet<>();
        for (String pattern : patterns) {
            if (fields.containsKey(pattern)) {
                names.add(pattern);
            } else if (pattern.startsWith("-")) {
                names.removeIf(name -> Wildcards.matches(pattern.substring(1), name));
            } else if (Wildcards.isPattern(pattern)) {
                among.stream().filter(name -> Wildcards.matches(pattern, name)).forEach(names::add);
            } else {
                throw SearchException.invalid("no index maps the field [" + pattern + "]");
            }
        }
        return names;
    }

    private Column column(String name, boolean isArray) {
        if (unreadable.contains(name)) {
            throw SearchException.invalid(
                    "an index keeps neither the source nor exact doc values of a field [" + name + "]");
        }
        MergedField field = Objects.requireNonNull(fields.get(name));
        boolean isList = field.type != ColumnType.JSON && (isArray || field.mapped.contains(FieldType.KNN_VECTOR));
        String types = field.mapped.stream()
                .map(type -> type.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(","));
        return new Column(
                name,
                field.type,
                isList,
                Map.of(
                        "diagon.type",
                        types.isEmpty() ? name : types,
                        "diagon.exact",
                        Boolean.toString(field.isExact && !isList)));
    }
}
