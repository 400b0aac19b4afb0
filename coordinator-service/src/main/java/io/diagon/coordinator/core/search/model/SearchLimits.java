package io.diagon.coordinator.core.search.model;

import static io.diagon.error.SearchException.invalid;

import io.diagon.dsl.RequestParts;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.DerivedFields;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.InnerHits;
import io.diagon.protocol.search.Rescore;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the settings of an index, such as {@code index.max_result_window}, allow a search.
 */
public final class SearchLimits {
    /** The path of a nested query and two tags with their lengths. */
    private static final int MIN_NESTED_BYTES = 7;

    private final SearchBody body;
    private @Nullable QuerySizes sizes;

    public SearchLimits(SearchBody body) {
        this.body = body;
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if it does not */
    public void check(IndexMetadata index) {
        Map<String, String> settings = index.getSettingsMap();
        DerivedFields derived = body.getShard().getDerived();
        if (derived.getByNameCount() > 0 && (derived.getAreDisabled() || !IndexSettings.DERIVED_FIELDS.in(settings))) {
            throw invalid("[derived field] queries cannot be executed when '" + IndexSettings.DERIVED_FIELDS.name()
                    + "' or '" + ClusterSettings.DERIVED_FIELDS.name() + "' is set to false.");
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
        checkInnerHits(body.getFetch(), settings);
        body.getShard().getAggregationsList().forEach(aggregation -> checkAggregation(aggregation, settings));

        check(
                SearchSlice.of(body.getShard().getQuery()).map(SearchSlice::max).orElse(0),
                body.getPitId().isEmpty() ? IndexSettings.MAX_SLICES : IndexSettings.MAX_POINT_IN_TIME_SLICES,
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
        for (Rescore rescore : body.getShard().getRescoresList()) {
            check(
                    rescore.getWindowSize(),
                    IndexSettings.MAX_RESCORE_WINDOW,
                    settings,
                    "Rescore window [%1$d] is too large. It must be less than [%2$d]. "
                            + "This prevents allocating massive heaps for storing the results to be rescored. "
                            + "This limit");
        }
        int maxTerms = IndexSettings.MAX_TERMS.in(settings);
        int maxRegex = IndexSettings.MAX_REGEX_LENGTH.in(settings);
        // Every term and every character takes at least one byte. Most requests are too short to exceed a limit, so
        // they are not walked.
        if (sizes == null) {
            if (body.getSerializedSize() <= Math.min(maxTerms, maxRegex) && !mayNestTooDeeply(index)) {
                return;
            }
            sizes = new QuerySizes(body);
        }
        check(
                sizes.nestedDepth,
                IndexSettings.MAX_NESTED_DEPTH,
                settings,
                "The depth of Nested Query is [%1$d] has exceeded the allowed maximum of [%2$d]. This maximum");
        check(
                sizes.termCount,
                IndexSettings.MAX_TERMS,
                settings,
                "The number of terms [%1$d] used in the Terms Query request has exceeded the allowed maximum of "
                        + "[%2$d]. This maximum");
        check(
                sizes.regexLength,
                IndexSettings.MAX_REGEX_LENGTH,
                settings,
                "The length of regex [%1$d] used in the Regexp Query request has exceeded the allowed maximum of "
                        + "[%2$d]. This maximum");
    }

    /** @param size the number of hits that a scroll returns with each page */
    public static void checkScroll(int size, IndexMetadata index) {
        int limit = IndexSettings.MAX_RESULT_WINDOW.in(index.getSettingsMap());
        if (size > limit) {
            throw invalid(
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
            checkInner(RequestParts.topHits(aggregation), "Top hits", "the top hits aggregator", settings);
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
        checkInnerHits(hits.getFetch(), settings);
    }

    private static void checkInnerHits(FetchSpec fetch, Map<String, String> settings) {
        fetch.getInnerHitsList().forEach(hits -> checkInner(hits, "Inner", "the inner hit definition's", settings));
    }

    private static void check(long requested, Setting<Integer> setting, Map<String, String> settings, String refusal) {
        long limit =
                requested == 0 ? 0 : setting.in(settings); // most are 0, and a search may have thousands of indices
        if (requested > limit) {
            throw invalid(refusal.formatted(requested, limit) + " can be set by changing the [" + setting.name()
                    + "] index level setting.");
        }
    }

    private boolean mayNestTooDeeply(IndexMetadata index) {
        return body.getSerializedSize() / MIN_NESTED_BYTES > IndexSettings.MAX_NESTED_DEPTH.in(index.getSettingsMap())
                && FieldTypes.occursIn(FieldType.NESTED, index.getMapping().getPropertiesList());
    }
}
