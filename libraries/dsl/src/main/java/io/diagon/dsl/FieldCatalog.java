package io.diagon.dsl;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.diagon.date.DateFormat;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.index.FieldDeclarations;
import io.diagon.index.FieldTypes;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.mapping.SemanticMapping;
import io.diagon.text.LowerCase;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fields of the searched indices and their types. Parsers use it to expand field name patterns. */
public final class FieldCatalog {
    /** A format is applied to every value, so a long one would make the response large. */
    private static final int MAX_FORMAT_LENGTH = 256;

    /** For more fields, a table of all fields is cheaper than a search in the mappings for each. */
    private static final int MAX_LOOKUPS = 32;

    /** The type that an unmapped field is assumed to have when its format is checked. */
    public enum UnmappedType {
        /** The field has no values, so every format is accepted. */
        NONE,
        NUMBER,
        DATE
    }

    private final Supplier<Collection<IndexMapping>> mappings;
    private final Set<String> derivedInRequest = new HashSet<>();
    private @Nullable Map<String, FieldType> types;
    private int lookups;

    /** @param mappings not called until a parser needs a field */
    public FieldCatalog(Supplier<Collection<IndexMapping>> mappings) {
        this.mappings = Suppliers.memoize(mappings::get);
    }

    /** Returns the type of the field in the first index that maps it, or null if no index does. */
    public @Nullable FieldType type(String field) {
        if (++lookups > MAX_LOOKUPS || field.contains("#")) {
            return types().get(field);
        }
        for (IndexMapping mapping : mappings()) {
            FieldMapping found = FieldTypes.find(mapping.getPropertiesList(), field);
            if (found != null) {
                return FieldDeclarations.get(found.getType()).basicType();
            }
        }
        return null;
    }

    /** Registers the derived fields that the request defines, for {@link #isDerived}. */
    public void addDerived(Set<String> names) {
        derivedInRequest.addAll(names);
    }

    /** Whether the request or an index derives the field, or the object around it. Other indices may map it. */
    public boolean isDerived(String field) {
        String name = field.split("\\.", 2)[0];
        return derivedInRequest.contains(name)
                || mappings().stream().anyMatch(mapping -> mapping.containsDerived(name));
    }

    /**
     * Returns the fields that match a pattern with {@code *}, without objects. A name without {@code *} is returned as
     * it is.
     */
    public List<String> expand(String pattern) {
        if (!Wildcards.isPattern(pattern)) {
            return List.of(pattern);
        }
        return types().entrySet().stream()
                .filter(field -> !FieldTypes.isObject(field.getValue()) && Wildcards.matches(pattern, field.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The different definitions that the indices have of a semantic field. Empty if none has such a field. */
    public Set<SemanticMapping> semantic(String name) {
        return definitions(name)
                .filter(FieldMapping::hasSemantic)
                .map(FieldMapping::getSemantic)
                .collect(Collectors.toSet());
    }

    /**
     * The format of a date field in the first index that maps it, or the default format.
     *
     * @param patterns replace those of the field, unless they are empty
     */
    public DateFormat dateFormat(String name, String patterns) {
        return dateFormat(definitions(name).findFirst().orElse(FieldMapping.getDefaultInstance()), patterns);
    }

    /** The same for one mapping of a field. */
    public static DateFormat dateFormat(FieldMapping field, String patterns) {
        String locale =
                field.getOtherParametersOrDefault("locale", ByteString.EMPTY).toStringUtf8();
        return DateFormat.of(patterns.isEmpty() ? field.getFormat() : patterns, locale.replace("\"", ""));
    }

    /** Each caller visits all of them. */
    private Collection<IndexMapping> mappings() {
        Collection<IndexMapping> all = mappings.get();
        RequestScope.current().spend(all.size());
        return all;
    }

    /** The mappings of a field, in the order of the indices. */
    private Stream<FieldMapping> definitions(String name) {
        return mappings().stream()
                .flatMap(mapping -> Stream.ofNullable(FieldTypes.find(mapping.getPropertiesList(), name)));
    }

    private Map<String, FieldType> types() {
        if (types == null) {
            Map<String, FieldType> found = new TreeMap<>();
            for (IndexMapping mapping : mappings()) {
                forEachField(
                        mapping,
                        (name, field) -> found.putIfAbsent(
                                name, FieldDeclarations.get(field.getType()).basicType()));
            }
            types = found;
        }
        return types;
    }

    /**
     * Passes on each field with its full name, including objects, multi-fields and the fields of a join field for the
     * ids of parents.
     */
    public static void forEachField(IndexMapping mapping, BiConsumer<String, FieldMapping> consumer) {
        forEachField("", mapping.getPropertiesList(), consumer);
    }

    private static void forEachField(
            String prefix, List<FieldMapping> fields, BiConsumer<String, FieldMapping> consumer) {
        for (FieldMapping field : fields) {
            String name = prefix + field.getName();
            RequestScope.current().spend(name.length());
            consumer.accept(name, field);
            forEachField(name + '.', field.getPropertiesList(), consumer);
            forEachField(name + '.', field.getFieldsList(), consumer);
            field.getRelationsList().forEach(relation -> {
                String parentId = name + '#' + relation.getParent();
                consumer.accept(
                        parentId,
                        FieldMapping.newBuilder()
                                .setName(parentId)
                                .setType(FieldType.JOIN)
                                .build());
            });
        }
    }

    /**
     * Checks that the format suits the field. This must happen before the search, because a response that is being
     * written can not turn into an error.
     */
    public void checkFormat(String field, Json format, UnmappedType unmapped) {
        String pattern = format.asText();
        if (pattern.length() > MAX_FORMAT_LENGTH) {
            throw format.invalid("format is longer than [" + MAX_FORMAT_LENGTH + "] characters ["
                    + pattern.substring(0, 20) + "...]");
        }
        for (String name : expand(field)) {
            try {
                checkFormat(name, type(name), pattern, unmapped);
            } catch (SearchException invalid) {
                throw format.error(invalid.code(), invalid.toFailure().getReason());
            }
        }
    }

    private static void checkFormat(String field, @Nullable FieldType type, String pattern, UnmappedType unmapped) {
        switch (type) {
            case null -> {
                if (unmapped != UnmappedType.NONE) {
                    ValueFormatter.checkPattern(pattern, unmapped == UnmappedType.DATE);
                }
            }
            case DATE, DATE_NANOS, DATE_RANGE -> ValueFormatter.checkPattern(pattern, true);
            case LONG, INTEGER, SHORT, BYTE, DOUBLE, FLOAT, HALF_FLOAT, UNSIGNED_LONG, SCALED_FLOAT ->
                ValueFormatter.checkPattern(pattern, false);
            case OBJECT, NESTED, ALIAS -> {}
            default ->
                throw SearchException.invalid("Field [" + field + "] of type [" + LowerCase.of(type.name())
                        + "] does not support custom formats");
        }
    }
}
