package io.diagon.coordinator.core.search;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.diagon.dsl.aggregation.metric.TopHitsMetric;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.DerivedFields;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RegexpQuery;
import io.diagon.protocol.query.TermsQuery;
import io.diagon.protocol.search.InnerHits;
import io.diagon.protocol.search.Rescore;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import java.util.List;
import java.util.Map;

/**
 * Checks whether an index allows a search: by limits in its settings, such as {@code index.max_result_window}, and by
 * its mapping.
 */
public final class SearchLimits {
    private final SearchBody body;
    private final int nestedDepth;
    private boolean measured;
    private int maxTermCount;
    private int maxRegexLength;

    public SearchLimits(SearchBody body) {
        this.body = body;
        this.nestedDepth = nestedDepth(body.getShard().getQuery());
    }

    private static int nestedDepth(Query query) {
        return switch (query.getKindCase()) {
            case NESTED -> 1 + nestedDepth(query.getNested().getQuery());
            case CONSTANT_SCORE -> nestedDepth(query.getConstantScore().getFilter());
            case FUNCTION_SCORE -> nestedDepth(query.getFunctionScore().getQuery());
            case BOOSTING ->
                Math.max(
                        nestedDepth(query.getBoosting().getPositive()),
                        nestedDepth(query.getBoosting().getNegative()));
            case DIS_MAX ->
                query.getDisMax().getQueriesList().stream()
                        .mapToInt(SearchLimits::nestedDepth)
                        .max()
                        .orElse(0);
            case BOOL -> {
                BoolQuery bool = query.getBool();
                int depth = 0;
                for (List<Query> clauses : List.of(
                        bool.getMustList(), bool.getShouldList(), bool.getFilterList(), bool.getMustNotList())) {
                    for (Query clause : clauses) {
                        depth = Math.max(depth, nestedDepth(clause));
                    }
                }
                yield depth;
            }
            default -> 0;
        };
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if it does not */
    public void check(IndexMetadata index) {
        boolean hasSource =
                !index.getMapping().hasSourceEnabled() || index.getMapping().getSourceEnabled();
        if (body.getFetch().getFieldsCount() > 0 && !hasSource) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Unable to retrieve the requested [fields] since _source is disabled in the mappings for index ["
                            + index.getName() + "]");
        }
        Map<String, String> settings = index.getSettingsMap();
        DerivedFields derived = body.getShard().getDerived();
        if (derived.getByNameCount() > 0 && (derived.getAreDisabled() || !IndexSettings.DERIVED_FIELDS.in(settings))) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[derived field] queries cannot be executed when '" + IndexSettings.DERIVED_FIELDS.name() + "' or '"
                            + ClusterSettings.DERIVED_FIELDS.name() + "' is set to false.");
        }
        long window = (long) body.getFrom() + body.getShard().getSize();
        check(
                window,
                IndexSettings.MAX_RESULT_WINDOW,
                settings,
                "Result window is too large, from + size must be less than or equal to: [%2$d] but was [%1$d]. "
                        + "See the scroll api for a more efficient way to request large data sets. This limit");
        check(
                body.getFusion().getPaginationDepth(),
                IndexSettings.MAX_RESULT_WINDOW,
                settings,
                "pagination_depth must be less than or equal to: [%2$d] but was [%1$d]. This limit");
        body.getFetch()
                .getInnerHitsList()
                .forEach(hits -> checkInner(hits, "Inner", "the inner hit definition's", settings));
        body.getShard().getAggregationsList().forEach(aggregation -> checkAggregation(aggregation, settings));
        check(
                nestedDepth,
                IndexSettings.MAX_NESTED_DEPTH,
                settings,
                "The depth of Nested Query is [%1$d] has exceeded the allowed maximum of [%2$d]. This maximum");
        check(
                SearchSlice.of(body.getShard().getQuery()).map(SearchSlice::max).orElse(0),
                IndexSettings.MAX_SLICES,
                settings,
                "The number of slices [%1$d] is too large. It must be less than [%2$d]. This limit");
        check(
                body.getFetch().getScriptFieldsCount(),
                IndexSettings.MAX_SCRIPT_FIELDS,
                settings,
                "Trying to retrieve too many script_fields. Must be less than or equal to: "
                        + "[%2$d] but was [%1$d]. This limit");
        check(
                body.getFetch().getDocvalueFieldsCount(),
                IndexSettings.MAX_DOCVALUE_FIELDS,
                settings,
                "Trying to retrieve too many docvalue_fields. Must be less than or equal to: "
                        + "[%2$d] but was [%1$d]. This limit");
        check(
                body.getShard().getRescoresList().stream()
                        .mapToInt(Rescore::getWindowSize)
                        .max()
                        .orElse(0),
                IndexSettings.MAX_RESCORE_WINDOW,
                settings,
                "Rescore window [%1$d] is too large. It must be less than [%2$d]. "
                        + "This prevents allocating massive heaps for storing the results to be rescored. This limit");
        int maxTerms = IndexSettings.MAX_TERMS.in(settings);
        int maxRegex = IndexSettings.MAX_REGEX_LENGTH.in(settings);
        // Every term and every character takes at least one byte. Most requests are too short to exceed a limit, so
        // they are not walked.
        if (!measured && body.getSerializedSize() > Math.min(maxTerms, maxRegex)) {
            measure(body);
            measured = true;
        }
        check(
                maxTermCount,
                IndexSettings.MAX_TERMS,
                settings,
                "The number of terms [%1$d] used in the Terms Query request has exceeded the allowed maximum of "
                        + "[%2$d]. This maximum");
        check(
                maxRegexLength,
                IndexSettings.MAX_REGEX_LENGTH,
                settings,
                "The length of regex [%1$d] used in the Regexp Query request has exceeded the allowed maximum of "
                        + "[%2$d]. This maximum");
    }

    /** @param size the number of hits that a scroll returns with each page */
    public static void checkScroll(int size, IndexMetadata index) {
        int limit = IndexSettings.MAX_RESULT_WINDOW.in(index.getSettingsMap());
        if (size > limit) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Batch size is too large, size must be less than or equal to: [" + limit + "] but was [" + size
                            + "]. Scroll batch sizes cost as much memory as result windows so they are "
                            + "controlled by the ["
                            + IndexSettings.MAX_RESULT_WINDOW.name() + "] index level setting.");
        }
    }

    private static void checkAggregation(Aggregation aggregation, Map<String, String> settings) {
        check(
                aggregation.getTerms().getAdjacencyMatrix().getFiltersCount(),
                IndexSettings.MAX_ADJACENCY_FILTERS,
                settings,
                "Number of filters is too large, must be less than or equal to: [%2$d] but was [%1$d]. This limit");
        if (aggregation.hasTopHits()) {
            checkInner(TopHitsMetric.request(aggregation), "Top hits", "the top hits aggregator", settings);
        }
        aggregation.getSubAggregationsList().forEach(inner -> checkAggregation(inner, settings));
    }

    private static void checkInner(InnerHits hits, String type, String owner, Map<String, String> settings) {
        check(
                (long) hits.getFrom() + hits.getSize(),
                IndexSettings.MAX_INNER_RESULT_WINDOW,
                settings,
                type + " result window is too large, " + owner + " ["
                        + hits.getName().replace("%", "%%")
                        + "]'s from + size must be less than or equal to: [%2$d] but was [%1$d]. This limit");
        hits.getFetch()
                .getInnerHitsList()
                .forEach(inner -> checkInner(inner, "Inner", "the inner hit definition's", settings));
    }

    private static void check(long requested, Setting<Integer> setting, Map<String, String> settings, String refusal) {
        long limit =
                requested == 0 ? 0 : setting.in(settings); // most are 0, and a search may have thousands of indices
        if (requested > limit) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    refusal.formatted(requested, limit) + " can be set by changing the [" + setting.name()
                            + "] index level setting.");
        }
    }

    /** Walks the whole message, because queries also occur within other queries, aggregations and highlights. */
    private void measure(Message message) {
        switch (message) {
            case TermsQuery terms -> maxTermCount = Math.max(maxTermCount, terms.getValuesCount());
            case RegexpQuery regexp -> measureRegex(regexp.getValue());
            case TermsAggregation terms -> {
                measureRegex(terms.getIncludeRegexp());
                measureRegex(terms.getExcludeRegexp());
            }
            default -> {
                for (Map.Entry<FieldDescriptor, Object> field :
                        message.getAllFields().entrySet()) {
                    if (field.getKey().getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                        List<?> values =
                                field.getKey().isRepeated() ? (List<?>) field.getValue() : List.of(field.getValue());
                        values.forEach(value -> measure((Message) value));
                    }
                }
            }
        }
    }

    private void measureRegex(String regex) {
        maxRegexLength = Math.max(maxRegexLength, regex.length());
    }
}
