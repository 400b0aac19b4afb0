package io.diagon.dsl.query;

import com.google.protobuf.ByteString;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.PercolateQuery;
import io.diagon.protocol.query.Query;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses {@code percolate}. */
final class PercolateQueries {
    private static final List<String> SOURCES = List.of("document", "documents", "id");

    private PercolateQueries() {}

    static Query percolate(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        PercolateQuery.Builder percolate = PercolateQuery.newBuilder().setTime("now");
        Map<String, Json> members = body.members();
        members.forEach((key, value) -> {
            switch (key) {
                case "field" -> percolate.setField(value.asText());
                case "name" -> percolate.setName(value.asText());
                case "document" -> percolate.addDocuments(document(key, value).toBytes());
                case "documents" ->
                    value.asList()
                            .forEach(one ->
                                    percolate.addDocuments(document(key, one).toBytes()));
                case "index", "id", "routing", "preference", "version" -> {} // read last
                default -> {
                    if (!QueryParameters.readBoostOrName(key, value, query)) {
                        throw malformed(value, "unknown field [" + key + "]");
                    }
                }
            }
        });
        List<String> given = SOURCES.stream().filter(members::containsKey).toList();
        if (given.size() > 1) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT, "The following fields are not allowed together: " + given + " ");
        }
        if (given.isEmpty()) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT, "Required one of fields " + SOURCES + ", but none were specified. ");
        }
        if (percolate.getField().isEmpty()) {
            throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "Required [field]");
        }
        if (members.containsKey("id")) {
            percolate.addDocuments(indexed(reference(members), context));
        }
        if (percolate.getDocumentsCount() == 0) {
            throw SearchException.validation(List.of("index is missing", "id is missing"));
        }
        return query.setPercolate(percolate).build();
    }

    private static Json document(String key, Json value) {
        if (!value.isObject()) {
            throw malformed(
                    value,
                    key + " doesn't support values of type: " + value.kind().token());
        }
        return value;
    }

    private static ByteString indexed(IndexedDocuments.Reference document, QueryContext context) {
        ByteString source = context.documents().read(document);
        String name = "indexed document [" + document.index() + "/" + document.id() + "]";
        if (source == null) {
            throw new SearchException(ErrorCode.RESOURCE_NOT_FOUND, name + " couldn't be found");
        }
        if (source.isEmpty()) {
            throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, name + " source disabled");
        }
        return source;
    }

    private static IndexedDocuments.Reference reference(Map<String, Json> members) {
        if (!members.containsKey("index")) {
            throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "[index] is a required argument");
        }
        Json version = members.get("version");
        return new IndexedDocuments.Reference(
                text(members.get("index")),
                text(members.get("id")),
                text(members.get("routing")),
                text(members.get("preference")),
                version == null ? null : version.asLong());
    }

    private static String text(@Nullable Json value) {
        return Stream.ofNullable(value).map(Json::asText).findFirst().orElse("");
    }

    private static SearchException malformed(Json value, String problem) {
        return new SearchException(
                ErrorCode.PARSING, "[" + value.line() + ":" + value.column() + "] [percolate] " + problem);
    }
}
