package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.FLOAT;
import static io.diagon.dsl.declaration.MemberType.INTEGER;
import static io.diagon.dsl.declaration.QueryParameters.ANALYZER;
import static io.diagon.dsl.declaration.QueryParameters.FIELD;
import static io.diagon.dsl.declaration.QueryParameters.MINIMUM;
import static io.diagon.error.ErrorCode.ILLEGAL_ARGUMENT;
import static io.diagon.error.ErrorCode.PARSING;
import static io.diagon.error.SearchException.invalid;

import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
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
    /** A document is read in each searched index, one after the other. So a front reads about 100 for a request. */
    private static final long STEPS_OF_READ = 64 << 10;

    /** A negative limit has the effect of 0. */
    private static final MemberType<Integer> LIMIT = INTEGER.like("3").map(limit -> Math.max(0, limit));

    private static final MemberType<Json> ITEMS = MemberType.json("texts or documents", "'new'", "[{'_id': '2'}]");

    private static final Members<MoreLikeThisQuery.Builder> MEMBERS = new Members<MoreLikeThisQuery.Builder>()
            .deferred("like", ITEMS)
            .optional(
                    "unlike",
                    ITEMS,
                    (more, items, place) -> read(
                            items, more::addUnlikeTexts, more::addUnlikeDocuments, new ArrayList<>(), place.context()))
            .optional(
                    "fields",
                    FIELD.list()
                            .unless(
                                    fields -> fields.asList().isEmpty(),
                                    PARSING,
                                    "more_like_this requires 'fields' to be non-empty"),
                    MoreLikeThisQuery.Builder::addAllFields)
            .optional("stop_words", MemberType.text("word", "new").list(), MoreLikeThisQuery.Builder::addAllStopWords)
            .optional("analyzer", ANALYZER, MoreLikeThisQuery.Builder::setAnalyzer)
            .optional("minimum_should_match", MINIMUM, MoreLikeThisQuery.Builder::setMinimumShouldMatch)
            .optional("boost_terms", FLOAT, MoreLikeThisQuery.Builder::setBoostTerms)
            .optional(
                    "fail_on_unsupported_field",
                    BOOLEAN.map(fails -> !fails),
                    MoreLikeThisQuery.Builder::setIgnoreUnsupportedFields)
            .optional(
                    "max_query_terms",
                    INTEGER.unless(
                            terms -> terms.asInt() <= 0,
                            ILLEGAL_ARGUMENT,
                            "requires 'maxQueryTerms' to be greater than 0"),
                    MoreLikeThisQuery.Builder::setMaxQueryTerms)
            .optional("min_term_freq", LIMIT, MoreLikeThisQuery.Builder::setMinTermFreq)
            .optional("min_doc_freq", LIMIT, MoreLikeThisQuery.Builder::setMinDocFreq)
            .optional("max_doc_freq", LIMIT, MoreLikeThisQuery.Builder::setMaxDocFreq)
            .optional("min_word_length", LIMIT, MoreLikeThisQuery.Builder::setMinWordLength)
            .optional("max_word_length", LIMIT, MoreLikeThisQuery.Builder::setMaxWordLength)
            .deferred("include", BOOLEAN)
            .refusing("[mlt] query does not support [<key>]")
            .then(MoreLikeThisQueries::readLiked);

    static final QueryType TYPE = QueryType.of(
            "more_like_this",
            "{'fields': ['title'], 'like': 't1 new', 'min_term_freq': 1}",
            query -> query.getMoreLikeThisBuilder()
                    .setMaxQueryTerms(25)
                    .setMinTermFreq(2)
                    .setMinDocFreq(5)
                    .setMaxDocFreq(Integer.MAX_VALUE)
                    .setMinimumShouldMatch("30%"),
            MEMBERS);

    private MoreLikeThisQueries() {}

    private static void readLiked(MoreLikeThisQuery.Builder more, Json body, Place place) {
        Json like = body.members().get("like");
        if (like == null || like.asList().isEmpty()) {
            throw body.malformed("more_like_this requires 'like' to be specified");
        }
        List<String> liked = new ArrayList<>();
        read(like, more::addLikeTexts, more::addLikeDocuments, liked, place.context());
        if (like.asList().stream().noneMatch(Json::isObject)) {
            more.clearUnlikeDocuments(); // OpenSearch ignores them if all liked items are texts
        }
        if (!liked.isEmpty() && !body.flag("include", false)) {
            place.query()
                    .setBool(BoolQuery.newBuilder()
                            .addShould(Query.newBuilder().setMoreLikeThis(more))
                            .addMustNot(Query.newBuilder()
                                    .setIds(IdsQuery.newBuilder().addAllIds(liked))));
        }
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
                throw invalid("Content of 'like' parameter should either be a string or an object");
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
                    item.textOr("_index", ""),
                    item.textOr("_id", ""),
                    item.textOr("routing", ""),
                    version == null ? null : version.asLong(),
                    document,
                    options);
        }

        private static SearchException malformed(String problem) {
            return new SearchException(PARSING, "failed to parse More Like This item. " + problem);
        }

        /**
         * Passes on the document of each index that has it. As in OpenSearch, a document that can not be read has no
         * terms.
         */
        void read(QueryContext context, Consumer<Document> documents) {
            if (!context.state().known()) {
                throw invalid(
                        "a stored [more_like_this] query can not refer to a document; give it as [doc] [" + id + "]");
            }
            List<String> indices = index.isEmpty() ? context.documents().searchedIndices() : List.of(index);
            RequestScope.current().spend(STEPS_OF_READ * indices.size());
            for (String name : indices) {
                IndexedDocuments.Stored found;
                try {
                    IndexedDocuments.Reference liked = new IndexedDocuments.Reference(name, id, routing, "", version);
                    found = context.documents().readStored(liked);
                } catch (SearchException failure) {
                    if (failure.code().status() >= 429
                            || failure.code() == ErrorCode.ROUTING_MISSING
                            || failure.code() == ErrorCode.FORBIDDEN) {
                        throw failure;
                    }
                    continue;
                }
                if (!found.withStoredFields().isEmpty()) {
                    documents.accept(
                            options.setSource(found.source().isEmpty() ? Json.EMPTY_OBJECT.toBytes() : found.source())
                                    .setStoredFields(found.storedFields())
                                    .setIsIndexed(true)
                                    .setOnlyIndex(index.isEmpty() ? name : "")
                                    .build());
                }
            }
        }
    }
}
