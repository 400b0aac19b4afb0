package io.diagon.dsl.query;

import com.google.protobuf.ByteString;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.IdsQuery;
import io.diagon.protocol.query.MoreLikeThisQuery;
import io.diagon.protocol.query.MoreLikeThisQuery.Document;
import io.diagon.protocol.query.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Parses {@code more_like_this}, and reads the documents that it names. */
final class MoreLikeThisQueries {
    private MoreLikeThisQueries() {}

    static Query moreLikeThis(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        MoreLikeThisQuery.Builder more = MoreLikeThisQuery.newBuilder()
                .setMaxQueryTerms(25)
                .setMinTermFreq(2)
                .setMinDocFreq(5)
                .setMaxDocFreq(Integer.MAX_VALUE)
                .setMinimumShouldMatch("30%");
        List<String> liked = new ArrayList<>();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "like" -> read(value, more::addLikeTexts, more::addLikeDocuments, liked, context);
                case "unlike" ->
                    read(value, more::addUnlikeTexts, more::addUnlikeDocuments, new ArrayList<>(), context);
                case "fields" -> value.asTexts().forEach(more::addFields);
                case "stop_words" -> value.asTexts().forEach(more::addStopWords);
                case "analyzer" -> more.setAnalyzer(value.asText());
                case "minimum_should_match" -> more.setMinimumShouldMatch(QueryParameters.minimumShouldMatch(value));
                case "boost_terms" -> more.setBoostTerms(value.asFloat());
                case "fail_on_unsupported_field" -> more.setIgnoreUnsupportedFields(!value.asBoolean());
                case "max_query_terms" -> more.setMaxQueryTerms(maxQueryTerms(value));
                case "min_term_freq" -> more.setMinTermFreq(limit(value));
                case "min_doc_freq" -> more.setMinDocFreq(limit(value));
                case "max_doc_freq" -> more.setMaxDocFreq(limit(value));
                case "min_word_length" -> more.setMinWordLength(limit(value));
                case "max_word_length" -> more.setMaxWordLength(limit(value));
                case "include" -> value.asBoolean();
                default -> {
                    if (!QueryParameters.readBoostOrName(key, value, query)) {
                        throw value.error(ErrorCode.PARSING, "[mlt] query does not support [" + key + "]");
                    }
                }
            }
        });
        Json like = body.members().get("like");
        if (like == null || like.asList().isEmpty()) {
            throw body.error(ErrorCode.PARSING, "more_like_this requires 'like' to be specified");
        }
        if (body.members().containsKey("fields") && more.getFieldsCount() == 0) {
            throw body.error(ErrorCode.PARSING, "more_like_this requires 'fields' to be non-empty");
        }
        if (like.asList().stream().noneMatch(Json::isObject)) {
            more.clearUnlikeDocuments(); // OpenSearch ignores them if all liked items are texts
        }
        Json include = body.members().get("include");
        if (liked.isEmpty() || (include != null && include.asBoolean())) {
            return query.setMoreLikeThis(more).build();
        }
        return query.setBool(BoolQuery.newBuilder()
                        .addShould(Query.newBuilder().setMoreLikeThis(more))
                        .addMustNot(
                                Query.newBuilder().setIds(IdsQuery.newBuilder().addAllIds(liked))))
                .build();
    }

    private static int maxQueryTerms(Json value) {
        int terms = value.asInt();
        if (terms <= 0) {
            throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "requires 'maxQueryTerms' to be greater than 0");
        }
        return terms;
    }

    /** A negative limit has the effect of 0. */
    private static int limit(Json value) {
        return Math.max(0, value.asInt());
    }

    /** @param ids gets the ids of the documents that are read */
    private static void read(
            Json value, Consumer<String> texts, Consumer<Document> documents, List<String> ids, QueryContext context) {
        for (Json item : value.asList()) {
            if (item.isObject()) {
                Item parsed = Item.parse(item);
                if (parsed.document != null) {
                    documents.accept(
                            parsed.options.setSource(parsed.document.toBytes()).build());
                } else {
                    ids.add(parsed.id);
                    parsed.read(context, documents);
                }
            } else if (item.isArray() || item.isNull()) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "Content of 'like' parameter should either be a string or an object");
            } else {
                texts.accept(item.asText());
            }
        }
    }

    /**
     * A document, either given or named.
     *
     * @param index empty: those that the request searches
     * @param version null: any
     */
    private record Item(
            String index,
            String id,
            String routing,
            @Nullable Long version,
            @Nullable Json document,
            Document.Builder options) {
        static Item parse(Json item) {
            Document.Builder options = Document.newBuilder();
            item.members().forEach((key, value) -> {
                switch (key) {
                    case "_index", "_id", "routing", "doc", "version", "version_type" -> {}
                    case "fields" -> {
                        if (!value.isArray()) {
                            throw malformed("field [fields] must be an array");
                        }
                        options.addAllFields(value.asTexts());
                    }
                    case "per_field_analyzer" ->
                        value.members().forEach((field, analyzer) -> options.putAnalyzers(field, analyzer.asText()));
                    default -> throw malformed("unknown field [" + key + "]");
                }
            });
            Json id = item.members().get("_id");
            Json document = item.members().get("doc");
            if (id != null && document != null) {
                throw malformed("either [id] or [doc] can be specified, but not both!");
            }
            if (id == null && document == null) {
                throw malformed("neither [id] nor [doc] is specified!");
            }
            Json version = item.members().get("version");
            return new Item(
                    text(item, "_index"),
                    text(item, "_id"),
                    text(item, "routing"),
                    version == null ? null : version.asLong(),
                    document,
                    options);
        }

        private static String text(Json item, String name) {
            Json value = item.members().get(name);
            return value == null || value.isNull() ? "" : value.asText();
        }

        private static SearchException malformed(String problem) {
            return new SearchException(ErrorCode.PARSING, "failed to parse More Like This item. " + problem);
        }

        /**
         * Passes on the document of each index that has it. As in OpenSearch, a document that can not be read has no
         * terms.
         */
        void read(QueryContext context, Consumer<Document> documents) {
            if (!context.state().known()) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "a stored [more_like_this] query can not refer to a document; give it as [doc] [" + id + "]");
            }
            List<String> indices = index.isEmpty() ? context.documents().searchedIndices() : List.of(index);
            for (String name : indices) {
                ByteString source;
                try {
                    source = context.documents().read(new IndexedDocuments.Reference(name, id, routing, "", version));
                } catch (SearchException failure) {
                    if (failure.code().status() >= 429
                            || failure.code() == ErrorCode.ROUTING_MISSING
                            || failure.code() == ErrorCode.FORBIDDEN) {
                        throw failure;
                    }
                    continue;
                }
                if (source != null && !source.isEmpty()) {
                    documents.accept(options.setSource(source)
                            .setIsIndexed(true)
                            .setOnlyIndex(index.isEmpty() ? name : "")
                            .build());
                }
            }
        }
    }
}
