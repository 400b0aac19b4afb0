package io.diagon.sql.search;

import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.FieldAndFormat;
import io.diagon.protocol.search.FieldValues;
import io.diagon.protocol.search.HighlightedField;
import io.diagon.protocol.search.SortValue;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.table.Encoding;
import io.diagon.sql.value.JsonValues;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the columns of hits. Not thread-safe. */
final class HitValues {
    /** OpenSearch shows this in {@code _sort}. */
    private static final long SORT_VALUE = -2;

    /** The engine compares each member of a source with each name of its filter. */
    private static final int MAX_FILTERED_COLUMNS = 16;

    private final Function<String, SourceReader> readers;
    private final List<Field> columns;
    private final Map<String, IndexSources> indices = new HashMap<>();

    /** @param paths of each column in the sources of one index */
    private record IndexSources(SourceReader reader, List<List<String>> paths, Set<String> roots) {}

    /** @param readers by the name of an index */
    HitValues(Function<String, SourceReader> readers, List<Field> columns) {
        this.readers = readers;
        this.columns = columns;
    }

    /** Asks for the parts of a hit that these columns need. */
    static FetchSpec.Builder fetch(List<Field> columns, int maxDocValues) {
        FetchSpec.Builder fetch = FetchSpec.newBuilder();
        for (Field field : columns) {
            FieldAndFormat named =
                    FieldAndFormat.newBuilder().setField(field.path()).build();
            field.sourcePaths()
                    .forEach(path ->
                            fetch.setSource(true).getSourceFilterBuilder().addIncludes(path));
            if (field.origin() == Field.Origin.DOC_VALUES && fetch.getDocvalueFieldsCount() < maxDocValues) {
                fetch.addDocvalueFields(named);
            } else if (field.origin() != Field.Origin.HIT && !field.origin().readsSource()) {
                fetch.addFields(named);
            }
        }
        return columns.size() > MAX_FILTERED_COLUMNS ? fetch.clearSourceFilter() : fetch;
    }

    private IndexSources sourcesOf(String index) {
        SourceReader reader = readers.apply(index);
        List<List<String>> paths = columns.stream()
                .map(field -> field.sourcePaths().stream()
                        .map(reader::resolve)
                        .distinct()
                        .toList())
                .toList();
        return new IndexSources(
                reader,
                paths,
                paths.stream().flatMap(List::stream).map(SourceReader::root).collect(Collectors.toSet()));
    }

    Object[] row(Cluster.Hit hit) {
        IndexSources index = indices.computeIfAbsent(hit.index(), this::sourcesOf);
        Object source = index.roots.isEmpty()
                ? Map.of()
                : index.reader.read(hit.document().getSource(), index.roots);
        Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            Field field = columns.get(i);
            row[i] = switch (field.origin()) {
                case DOC_VALUES ->
                    asSent(fetched(hit, field), index.reader.typeOf(field.path()), source, index.paths.get(i));
                case SOURCE, SOURCE_OR_DOC_VALUES, SOURCE_WITH_NULLS ->
                    Values.convert(JsonValues.at(source, index.paths.get(i).getFirst()), field.type());
                case EXCLUDED ->
                    throw SearchException.invalid(
                            "the mapping excludes a field from _source, and the query cannot use doc values for it ["
                                    + field.name() + "]");
                case HIT -> ofHit(hit, field.name());
            };
        }
        return row;
    }

    private static @Nullable Object fetched(Cluster.Hit hit, Field field) {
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

    /**
     * Gives doc values the order, the duplicates and the nulls of the source. They stay sorted if it lacks one of them.
     */
    private static @Nullable Object asSent(
            @Nullable Object indexed, SourceType type, Object source, List<String> paths) {
        List<Object> parts = paths.stream()
                .flatMap(path -> Stream.ofNullable(JsonValues.at(source, path)))
                .toList();
        Object sent = parts.size() == 1 ? parts.getFirst() : Values.each(parts).toList();
        if (parts.isEmpty() || !(sent instanceof List)) {
            return indexed;
        }
        Map<@Nullable Object, Object> byKey = new HashMap<>();
        Values.each(indexed).forEach(value -> byKey.put(type.key(value), value));
        Object ordered = replaceEach(sent, value -> byKey.get(type.key(type.readCopy(value))));
        // Without a normalizer, a value lacks a doc value only if the index has ignored it.
        boolean isComplete = Values.each(ordered).distinct().count()
                        == Values.each(indexed).distinct().count()
                && (!type.hasNormalizer()
                        || Values.each(ordered).count() == Values.each(sent).count());
        return isComplete ? ordered : indexed;
    }

    private static @Nullable Object replaceEach(@Nullable Object sent, Function<Object, @Nullable Object> docValue) {
        return sent instanceof List<?> array
                ? array.stream().map(each -> replaceEach(each, docValue)).toList()
                : sent == null ? null : docValue.apply(sent);
    }

    private static @Nullable Object ofHit(Cluster.Hit hit, String name) {
        FetchedDocument document = hit.document();
        return switch (name) {
            case "_id" -> document.getId();
            case "_index" -> hit.index();
            case "_routing" -> document.getRouting().isEmpty() ? null : document.getRouting();
            case "_score" -> (double) hit.score();
            case "_source" -> document; // only exports have it
            case "_sort" -> SORT_VALUE;
            default ->
                document.getHighlightsList().stream()
                        .collect(Collectors.toMap(
                                HighlightedField::getField, field -> List.copyOf(field.getFragmentsList())));
        };
    }
}
