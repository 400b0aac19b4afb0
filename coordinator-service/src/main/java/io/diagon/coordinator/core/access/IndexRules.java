package io.diagon.coordinator.core.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.ResourceRules;
import io.diagon.coordinator.core.access.resources.UserVariables;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.RequestParts;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.SourceFilter;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.FunctionScoreQuery;
import io.diagon.protocol.search.FieldRestriction;
import io.diagon.protocol.search.ReadRestriction;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The document-level and field-level rules of a user for one index. As in OpenSearch, a role without rules does not
 * lift those of another role.
 *
 * @param queries as JSON; a visible document matches one of them; empty: all documents
 * @param fields a visible field passes all of them
 * @param masked patterns of fields
 */
record IndexRules(List<String> queries, List<SourceFilter> fields, List<String> masked) {
    static final IndexRules NONE = new IndexRules(List.of(), List.of(), List.of());

    private static final Pattern NOW = Pattern.compile("\\bnow\\b");

    /** A {@link ReadRestriction}; empty: none. */
    record Restriction(ByteString encoded, boolean dependsOnTime) {
        /** The time is rounded down to a second, for which the engine reuses its view of the shard. */
        ByteString now() {
            return dependsOnTime
                    ? encoded.concat(ReadRestriction.newBuilder()
                            .setNowMillis(System.currentTimeMillis() / 1000 * 1000)
                            .build()
                            .toByteString())
                    : encoded;
        }
    }

    static IndexRules of(Resource.IndexPermission permission, UserVariables user) {
        SourceFilter.Builder filter = SourceFilter.newBuilder();
        for (String field : permission.fls()) {
            if (field.startsWith("~") || field.startsWith("!")) {
                filter.addExcludes(field.substring(1));
            } else {
                filter.addIncludes(field);
            }
        }
        return new IndexRules(
                permission.dls().isBlank()
                        ? List.of()
                        : List.of(user.inQuery(permission.dls()).orElse("{\"match_none\":{}}")),
                permission.fls().isEmpty() ? List.of() : List.of(filter.build()),
                permission.maskedFields());
    }

    IndexRules with(IndexRules other) {
        return new IndexRules(union(queries, other.queries), union(fields, other.fields), union(masked, other.masked));
    }

    /** A visible document and a visible field pass the rules of both. */
    IndexRules within(IndexRules limit) {
        IndexRules both = with(limit);
        if (queries.isEmpty() || limit.queries.isEmpty()) {
            return both;
        }
        String query = "{\"bool\": {\"filter\": [" + anyQuery() + "," + limit.anyQuery() + "]}}";
        return new IndexRules(List.of(query), both.fields, both.masked);
    }

    private String anyQuery() {
        return "{\"bool\": {\"should\": [" + String.join(",", queries) + "]}}";
    }

    private static <T> List<T> union(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().toList();
    }

    boolean hasFieldRules() {
        return !fields.isEmpty() || !masked.isEmpty();
    }

    IndexMetadata withVisibleFields(IndexMetadata index) {
        return index.toBuilder()
                .setMapping(VisibleFields.of(index.getMapping(), fields, masked))
                .build();
    }

    Restriction compile(IndexMapping mapping, ByteString maskingKey) {
        ReadRestriction.Builder restriction = ReadRestriction.newBuilder();
        queries.forEach(query ->
                restriction.getDocumentsBuilder().getBoolBuilder().addShould(ResourceRules.parseQuery(query, mapping)));
        if (hasFieldRules()) {
            FieldRestriction.Builder visible = restriction
                    .getFieldsBuilder()
                    .addAllSource(fields)
                    .addAllMasked(masked)
                    .setMaskingKey(maskingKey);
            VisibleFields.withoutProtectedValues(mapping, fields, masked).ifPresent(visible::addSource);
            IndexMapping seen = VisibleFields.of(mapping, fields, masked);
            FieldCatalog.forEachField(seen, (name, _) -> visible.addMapped(name));
            visible.addAllMapped(new TreeSet<>(seen.getDerivedMap().keySet()));
        }
        return new Restriction(
                restriction.build().toByteString(),
                RequestParts.anyMatch(restriction.getDocuments(), IndexRules::readsTime));
    }

    /** Looks at the parsed query, because JSON may escape the word. A decay has the origin now by default. */
    private static boolean readsTime(Message part) {
        return part instanceof FunctionScoreQuery
                || part.getAllFields().values().stream()
                        .flatMap(value -> value instanceof List<?> many ? many.stream() : Stream.of(value))
                        .anyMatch(value -> value instanceof String text
                                && NOW.matcher(text).find());
    }
}
