package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.QueryParameters.FIELD;
import static io.diagon.error.ErrorCode.PARSING;
import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.PercolateQuery;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses {@code percolate}. */
final class PercolateQueries {
    private static final List<String> SOURCES = List.of("document", "documents", "id");

    private static final MemberType<ByteString> DOCUMENT = MemberType.of("object", Json::toBytes)
            .unless(value -> !value.isObject(), PARSING, "[<type>] <key> doesn't support values of type: <token>");
    private static final MemberType<Json> REFERENCE = MemberType.json("of an indexed document");

    static final QueryType TYPE = QueryType.of(
            "percolate",
            "{'field': 'wish', 'document': {'tag': 't1'}}",
            query -> query.getPercolateBuilder().setTime("now"),
            new Members<PercolateQuery.Builder>()
                    .required("field", FIELD, PercolateQuery.Builder::setField)
                    .optional("name", MemberType.text("text", "first"), PercolateQuery.Builder::setName)
                    .optional("document", DOCUMENT, PercolateQuery.Builder::addDocuments)
                    .optional("documents", DOCUMENT.list(), PercolateQuery.Builder::addAllDocuments)
                    .deferred("index", REFERENCE)
                    .deferred("id", REFERENCE)
                    .deferred("routing", REFERENCE)
                    .deferred("preference", REFERENCE)
                    .deferred("version", REFERENCE)
                    .refusing(QueryType.UNKNOWN)
                    .then(PercolateQueries::complete));

    private PercolateQueries() {}

    private static void complete(PercolateQuery.Builder percolate, Json body, Place place) {
        Map<String, Json> members = body.members();
        List<String> given = SOURCES.stream().filter(members::containsKey).toList();
        if (given.size() > 1) {
            throw invalid("The following fields are not allowed together: " + given + " ");
        }
        if (given.isEmpty()) {
            throw invalid("Required one of fields " + SOURCES + ", but none were specified. ");
        }

        if (members.containsKey("id")) {
            percolate.addDocuments(indexed(reference(members), place.context()));
        }
        if (percolate.getDocumentsCount() == 0) {
            throw SearchException.validation(List.of("index is missing", "id is missing"));
        }
    }

    private static ByteString indexed(IndexedDocuments.Reference document, QueryContext context) {
        ByteString source = context.documents().read(document);
        String name = "indexed document [" + document.index() + "/" + document.id() + "]";
        if (source == null) {
            throw new SearchException(ErrorCode.RESOURCE_NOT_FOUND, name + " couldn't be found");
        }
        if (source.isEmpty()) {
            throw invalid(name + " source disabled");
        }
        return source;
    }

    private static IndexedDocuments.Reference reference(Map<String, Json> members) {
        if (!members.containsKey("index")) {
            throw invalid("[index] is a required argument");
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
}
