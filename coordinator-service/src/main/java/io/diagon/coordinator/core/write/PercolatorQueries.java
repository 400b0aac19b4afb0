package io.diagon.coordinator.core.write;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.VectorContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.write.PercolatorQuery;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Parses the queries in the percolator fields of documents. They go with the documents through the translog and to the
 * replicas, because the engine does not read the query DSL.
 */
final class PercolatorQueries {
    /** Each query repeats the name of its field. A replica and a replay decode them all, and cannot refuse. */
    private static final int MAX_NAME_CHARACTERS = 2_000_000;

    private final FieldCatalog fields;
    private final boolean lenientQueryStrings;
    private final RequestBreaker breaker;
    private final Function<RequestMemory, IndexedDocuments> lookups;
    /** The percolator fields, and the objects around them, by full name. */
    private final Map<String, FieldType> types = new HashMap<>();

    /** @param lookups returns the documents that queries name. They are read once, when a query is stored */
    PercolatorQueries(IndexMetadata index, RequestBreaker breaker, Function<RequestMemory, IndexedDocuments> lookups) {
        this.lookups = lookups;
        this.breaker = breaker;
        fields = new FieldCatalog(() -> List.of(index.getMapping()));
        lenientQueryStrings = IndexSettings.LENIENT_QUERY_STRINGS.in(index.getSettingsMap());
        RequestScope.current().requireWorker();
        addTypes("", index.getMapping().getPropertiesList());
    }

    static boolean has(IndexMetadata index) {
        return FieldTypes.occursIn(FieldType.PERCOLATOR, index.getMapping().getPropertiesList());
    }

    private void addTypes(String prefix, List<FieldMapping> fields) {
        for (FieldMapping field : fields) {
            if (FieldTypes.occursIn(FieldType.PERCOLATOR, List.of(field))) {
                types.put(prefix + field.getName(), field.getType());
                addTypes(prefix + field.getName() + ".", field.getPropertiesList());
            }
        }
    }

    /** Returns the operation with the queries of its source. */
    WriteOperation parse(WriteOperation operation) {
        List<PercolatorQuery> queries = new ArrayList<>();
        RequestScope.current().spend(Json.repeatedBytes(operation.getSource()));
        try (RequestMemory memory = breaker.open()) {
            Json source = Json.parse(operation.getSource(), memory);
            addAll(
                    "",
                    source,
                    new HashSet<>(),
                    queries,
                    new QueryContext(
                            fields,
                            System.currentTimeMillis(),
                            lenientQueryStrings,
                            ClusterState.UNKNOWN,
                            VectorContext.NONE,
                            lookups.apply(memory)));
            if (queries.stream().mapToLong(query -> query.getField().length()).sum() > MAX_NAME_CHARACTERS) {
                throw SearchException.invalid("the names of the fields of a document's percolator queries exceed ["
                        + MAX_NAME_CHARACTERS + "] characters together");
            }
        } catch (SearchException invalid) {
            throw new SearchException(Failure.newBuilder()
                    .setCode(ErrorCode.MAPPER_PARSING.number())
                    .setReason("failed to parse")
                    .setCausedBy(invalid.toFailure())
                    .build());
        }
        return operation.toBuilder().addAllPercolatorQueries(queries).build();
    }

    /** @param seen the percolator fields that the document, or nested document, has already */
    private void addAll(
            String prefix, Json object, Set<String> seen, List<PercolatorQuery> queries, QueryContext context) {
        object.members().forEach((name, value) -> {
            String path = prefix + name;
            FieldType type = types.get(path);
            if (type != null) {
                add(path, type, value, seen, queries, context);
            } else if (types.keySet().stream().anyMatch(known -> known.startsWith(path + "."))) {
                addAll(path + ".", value, seen, queries, context); // a name with dots
            }
        });
    }

    private void add(
            String path,
            FieldType type,
            Json value,
            Set<String> seen,
            List<PercolatorQuery> queries,
            QueryContext context) {
        if (value.isArray()) {
            value.elements().forEach(element -> add(path, type, element, seen, queries, context));
        } else if (type != FieldType.PERCOLATOR) {
            addAll(path + ".", value, type == FieldType.NESTED ? new HashSet<>() : seen, queries, context);
        } else if (seen.add(path)) {
            ByteString query = QueryParser.parseNested(value, context).toByteString();
            queries.add(
                    PercolatorQuery.newBuilder().setField(path).setQuery(query).build());
        } else {
            throw SearchException.invalid("a document can only contain one percolator query");
        }
    }
}
