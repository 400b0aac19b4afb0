package io.diagon.sql.export;

import io.diagon.dsl.FieldCatalog;
import io.diagon.index.StoredSource;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.Dynamic;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.sql.search.Field;
import io.diagon.sql.search.IndexTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The fields of one index, as an export sees them. */
final class IndexFields {
    static final String SOURCE = "_source";
    static final String INDEX = "_index";
    static final List<String> METADATA = List.of(INDEX, "_id", "_routing", SOURCE);

    final Map<String, Field> byName = new HashMap<>();
    /** Patterns select among these names. Together they have all values of a document. */
    final Set<String> selectable = new HashSet<>();

    private final IndexMapping mapping;
    private final Map<String, FieldMapping> mappings = new HashMap<>();
    /** Of the objects that leave new fields unmapped. */
    private final List<String> openPrefixes = new ArrayList<>();

    IndexFields(IndexMetadata index) {
        mapping = index.getMapping();
        IndexTable.fieldsOf(List.of(index)).forEach(field -> byName.put(field.name(), field));
        FieldCatalog.forEachField(mapping, mappings::put);
        if (ignoresNewFields(mapping.getDynamic()) || (mapping.hasEnabled() && !mapping.getEnabled())) {
            openPrefixes.add("");
            if (hasSource()) {
                selectable.add(SOURCE);
            }
        }
        addSelectable("", mapping.getPropertiesList());
    }

    private void addSelectable(String prefix, List<FieldMapping> fields) {
        for (FieldMapping field : fields) {
            String name = prefix + field.getName();
            if (field.getType() == FieldType.OBJECT) {
                if (ignoresNewFields(field.getDynamic()) || (field.hasEnabled() && !field.getEnabled())) {
                    openPrefixes.add(name + ".");
                    selectable.add(name);
                }
                addSelectable(name + ".", field.getPropertiesList());
            } else if (field.getType() != FieldType.ALIAS) {
                selectable.add(name);
            }
        }
    }

    private static boolean ignoresNewFields(Dynamic dynamic) {
        return dynamic == Dynamic.DYNAMIC_FALSE || dynamic == Dynamic.DYNAMIC_FALSE_ALLOW_TEMPLATES;
    }

    boolean hasSource() {
        return StoredSource.isEnabled(mapping);
    }

    /** Whether documents may be older than the mapping of the field, so that only their sources have its values. */
    boolean mayBeMappedLate(Field field) {
        return mapping.getVersion() > 1 && openPrefixes.stream().anyMatch(field.path()::startsWith);
    }

    /** A field alias has the type of its target. */
    FieldType typeOf(String name) {
        FieldMapping field = mappings.getOrDefault(name, FieldMapping.getDefaultInstance());
        return field.getType() == FieldType.ALIAS ? typeOf(field.getAliasPath()) : field.getType();
    }
}
