package io.diagon.dsl.query;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.text.LowerCase;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Reads the values of {@code terms} queries from documents, and bitmaps of values. */
final class TermsLookup {
    private TermsLookup() {}

    /**
     * Returns the values at the path of the document that the query names, or of those that it searches for. A missing
     * document has none.
     */
    static List<Json> read(Json lookup, QueryContext context) {
        Map<String, Json> members = lookup.members();
        members.forEach((key, value) -> {
            switch (key) {
                case "index", "id", "path", "routing" -> {
                    if (!value.isString()) {
                        throw malformed(
                                value,
                                key + " doesn't support values of type: "
                                        + value.kind().token());
                    }
                }
                case "query" -> {}
                case "store" -> value.asBoolean();
                default -> throw malformed(value, "unknown field [" + key + "]");
            }
        });
        List<String> missing = List.of("index", "path").stream()
                .filter(name -> !members.containsKey(name))
                .toList();
        if (!missing.isEmpty()) {
            throw invalid("Required " + missing);
        }
        Json query = lookup.find("query").orElse(null);
        if (members.containsKey("id") == (query != null)) {
            throw lookup.invalid("[terms] query lookup element requires specifying either the [id] or the [query]");
        }
        if (query != null) {
            return context.documents().search(lookup.textOr("index", ""), query).stream()
                    .filter(source -> !source.isEmpty())
                    .flatMap(source -> Json.parse(source).valuesAt(lookup.textOr("path", "")).stream())
                    .toList();
        }
        IndexedDocuments.Reference document = new IndexedDocuments.Reference(
                lookup.textOr("index", ""), lookup.textOr("id", ""), lookup.textOr("routing", ""), "", null);
        ByteString source = lookup.flag("store", false)
                ? context.documents().readStoredFields(document)
                : context.documents().read(document);
        return source == null || source.isEmpty()
                ? List.of()
                : Json.parse(source).valuesAt(lookup.textOr("path", ""));
    }

    private static SearchException malformed(Json value, String problem) {
        return new SearchException(
                ErrorCode.PARSING, "[" + value.line() + ":" + value.column() + "] [terms_lookup] " + problem);
    }

    static boolean isBitmap(Json valueType) {
        return switch (LowerCase.of(valueType.asText())) {
            case "default" -> false;
            case "bitmap" -> true;
            default -> throw invalid(valueType.asText() + " is not valid value_type");
        };
    }

    /** @param query for the position in errors */
    static ByteString bitmap(Json query, List<Json> values) {
        if (values.size() != 1 || !values.getFirst().isString()) {
            throw query.invalid("Invalid value for bitmap type: Expected a single-element array with a base64 encoded "
                    + "serialized bitmap.");
        }
        try {
            return ByteString.copyFrom(
                    Base64.getDecoder().decode(values.getFirst().text()));
        } catch (IllegalArgumentException malformed) {
            throw query.invalid(String.valueOf(malformed.getMessage()));
        }
    }
}
