package io.diagon.coordinator.core.access;

import io.diagon.dsl.FieldCatalog;
import io.diagon.index.FieldTypes;
import io.diagon.index.SemanticFields;
import io.diagon.index.Wildcards;
import io.diagon.protocol.common.SourceFilter;
import io.diagon.protocol.mapping.CompletionContext;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Removes the fields from a mapping that a user may not see. These are the fields that the rules hide, and all that
 * contain their values: multi-fields, aliases, targets of {@code copy_to}, completion contexts, and fields that index a
 * whole object.
 */
final class VisibleFields {
    /** A hash is not a value of any other type, so other masked fields are unmapped. */
    private static final Set<FieldType> STRINGS = Set.of(
            FieldType.KEYWORD, FieldType.WILDCARD, FieldType.TEXT, FieldType.MATCH_ONLY_TEXT, FieldType.SEMANTIC);

    private static final Set<FieldType> WITH_ANY_MEMBERS =
            Set.of(FieldType.FLAT_OBJECT, FieldType.RANK_FEATURES, FieldType.PERCOLATOR);

    private final List<SourceFilter> filters;
    private final List<String> masked;
    private final List<String> protectedPatterns = new ArrayList<>();
    private final Set<String> hidden = new HashSet<>();

    private VisibleFields(List<SourceFilter> filters, List<String> masked) {
        this.filters = filters;
        this.masked = masked;
        protectedPatterns.addAll(masked);
        filters.forEach(filter -> protectedPatterns.addAll(filter.getExcludesList()));
    }

    static IndexMapping of(IndexMapping mapping, List<SourceFilter> filters, List<String> masked) {
        VisibleFields visible = new VisibleFields(filters, masked);
        FieldCatalog.forEachField(mapping, visible::examine);
        FieldCatalog.forEachField(mapping, visible::examineContexts);
        IndexMapping.Builder pruned =
                mapping.toBuilder().clearProperties().addAllProperties(visible.prune("", mapping.getPropertiesList()));
        mapping.getDerivedMap().keySet().stream()
                .filter(visible::protectsDerived)
                .forEach(pruned::removeDerived);
        return pruned.build();
    }

    /** A value such as a point also has forms without names. So a rule on a member removes all of it from sources. */
    static Optional<SourceFilter> withoutProtectedValues(
            IndexMapping mapping, List<SourceFilter> filters, List<String> masked) {
        VisibleFields visible = new VisibleFields(filters, masked);
        SourceFilter.Builder filter = SourceFilter.newBuilder();
        FieldCatalog.forEachField(mapping, (name, field) -> {
            if (visible.hasProtectedMember(name, field) && !covers(visible.protectedPatterns, name)) {
                filter.addExcludes(name);
            }
        });
        return Optional.of(filter.build()).filter(found -> found.getExcludesCount() > 0);
    }

    /** A derived value is neither masked nor filtered, so a rule on any part of it hides all of it. */
    private boolean protectsDerived(String name) {
        return !passes(name)
                || covers(masked, name)
                || protectedPatterns.stream().anyMatch(pattern -> Wildcards.overlap(pattern, name + ".*"));
    }

    private void examine(String name, FieldMapping field) {
        if (FieldTypes.isObject(field.getType())) {
            return;
        }
        boolean isHidden = !passes(name) || hasProtectedPart(name, field);
        boolean isMasked = covers(masked, name);
        if (isHidden || (isMasked && !STRINGS.contains(field.getType()))) {
            hidden.add(name);
        }
        if (isHidden || isMasked) {
            hidden.addAll(field.getCopyToList());
        }
    }

    /** A context may come from a field that is hidden only as a target of {@code copy_to}. */
    private void examineContexts(String name, FieldMapping field) {
        if (field.getContextsList().stream().map(CompletionContext::getPath).anyMatch(this::isHidden)) {
            hidden.add(name);
        }
    }

    private boolean hasProtectedPart(String name, FieldMapping field) {
        if (WITH_ANY_MEMBERS.contains(field.getType())) {
            return protectedPatterns.stream().anyMatch(pattern -> Wildcards.overlap(pattern, name + ".*"));
        }
        return hasProtectedMember(name, field)
                || field.getContextsList().stream()
                        .map(CompletionContext::getPath)
                        .anyMatch(path -> !path.isEmpty() && (!passes(path) || covers(masked, path)));
    }

    private boolean hasProtectedMember(String name, FieldMapping field) {
        Stream<String> contexts = field.getContextsList().stream().map(context -> "contexts." + context.getName());
        return Stream.concat(members(field.getType()).stream(), contexts)
                .anyMatch(member -> covers(protectedPatterns, name + '.' + member));
    }

    /** The names within a value of this type. */
    private static List<String> members(FieldType type) {
        return switch (type) {
            case GEO_POINT, GEO_SHAPE -> List.of("lat", "lon", "coordinates", "geometries");
            case INTEGER_RANGE, LONG_RANGE, FLOAT_RANGE, DOUBLE_RANGE, DATE_RANGE, IP_RANGE ->
                List.of("gt", "gte", "lt", "lte");
            case COMPLETION -> List.of("input", "weight", "contexts");
            case JOIN -> List.of("name", "parent");
            default -> List.of();
        };
    }

    private List<FieldMapping> prune(String prefix, List<FieldMapping> fields) {
        List<FieldMapping> kept = new ArrayList<>();
        for (FieldMapping field : fields) {
            String name = prefix + field.getName();
            List<FieldMapping> properties = prune(name + '.', field.getPropertiesList());
            if (!isHidden(name) && !isHidden(field.getAliasPath()) && (passes(name) || !properties.isEmpty())) {
                FieldMapping pruned = field.toBuilder()
                        .clearProperties()
                        .addAllProperties(properties)
                        .clearFields()
                        .addAllFields(prune(name + '.', field.getFieldsList()))
                        .clearCopyTo()
                        .addAllCopyTo(field.getCopyToList().stream()
                                .filter(target -> !isHidden(target))
                                .toList())
                        .build();
                kept.add(pruned.equals(field) ? field : pruned); // each restricted user has a result
            }
        }
        return kept;
    }

    private boolean isHidden(String name) {
        return withParents(name).anyMatch(hidden::contains);
    }

    private boolean passes(String name) {
        return filters.stream()
                .allMatch(filter -> (filter.getIncludesCount() == 0 || covers(filter.getIncludesList(), name))
                        && !covers(filter.getExcludesList(), name));
    }

    /** The rules of a semantic field also cover its embeddings. */
    private static boolean covers(List<String> patterns, String name) {
        return withParents(name)
                .flatMap(path -> path.endsWith(SemanticFields.SUFFIX)
                        ? Stream.of(path, path.substring(0, path.length() - SemanticFields.SUFFIX.length()))
                        : Stream.of(path))
                .anyMatch(path -> Wildcards.matchesAny(patterns, path));
    }

    /** Is lazy, because all parents together take the square of the length. */
    private static Stream<String> withParents(String name) {
        return IntStream.iterate(name.length(), end -> end > 0, end -> name.lastIndexOf('.', end - 1))
                .mapToObj(end -> name.substring(0, end));
    }
}
