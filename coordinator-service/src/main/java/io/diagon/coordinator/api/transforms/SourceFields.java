package io.diagon.coordinator.api.transforms;

import io.diagon.coordinator.core.access.Access;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The types of the fields in the source indices, as the user of a job sees them. */
record SourceFields(List<IndexMetadata> indices, Access access) {
    /** Of the first index that has the field. It follows a field alias. */
    Optional<FieldType> type(String name) {
        return indices.stream()
                .flatMap(index -> find(index, name)
                        .flatMap(field ->
                                field.getAliasPath().isEmpty() ? Optional.of(field) : find(index, field.getAliasPath()))
                        .stream())
                .map(FieldMapping::getType)
                .findFirst();
    }

    boolean isDate(String name) {
        return type(name)
                .filter(type -> type == FieldType.DATE || type == FieldType.DATE_NANOS)
                .isPresent();
    }

    /**
     * Unspecified unless all indices with the field have the same type, and aggregations return the values unchanged.
     */
    FieldType plainType(String name) {
        Set<FieldType> types = indices.stream()
                .filter(index -> find(index, name).isPresent())
                .map(index -> find(index, name)
                        .filter(field -> field.getNormalizer().isEmpty() && !access.masksFields(index))
                        .map(FieldMapping::getType)
                        .orElse(FieldType.FIELD_TYPE_UNSPECIFIED))
                .collect(Collectors.toSet());
        return types.size() == 1 ? types.iterator().next() : FieldType.FIELD_TYPE_UNSPECIFIED;
    }

    private static Optional<FieldMapping> find(IndexMetadata index, String name) {
        return Optional.ofNullable(FieldTypes.find(index.getMapping().getPropertiesList(), name));
    }
}
