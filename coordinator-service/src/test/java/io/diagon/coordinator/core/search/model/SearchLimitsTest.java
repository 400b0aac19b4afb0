package io.diagon.coordinator.core.search.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RegexpQuery;
import io.diagon.protocol.query.TermsQuery;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.FieldAndFormat;
import io.diagon.protocol.search.InnerHits;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class SearchLimitsTest {
    private static final IndexMetadata DEFAULTS = IndexMetadata.getDefaultInstance();

    @Test
    void limitsTheResultWindow() {
        SearchBody body = SearchBody.newBuilder()
                .setFrom(9_000)
                .setShard(ShardSearchRequest.newBuilder().setSize(1_001))
                .build();

        assertRefused(
                body,
                "Result window is too large, from + size must be less than or equal to: [10000] but was "
                        + "[10001]. See the "
                        + "scroll api for a more efficient way to request large data sets. This limit can be set by "
                        + "changing the [index.max_result_window] index level setting.");
        assertAccepted(body, "index.max_result_window", "10001");
    }

    @Test
    void limitsDocvalueFields() {
        SearchBody body = SearchBody.newBuilder()
                .setFetch(FetchSpec.newBuilder()
                        .addAllDocvalueFields(Collections.nCopies(101, FieldAndFormat.getDefaultInstance())))
                .build();

        assertRefused(
                body,
                "Trying to retrieve too many docvalue_fields. Must be less than or equal to: [100] but was [101]. This "
                        + "limit can be set by changing the [index.max_docvalue_fields_search] index level setting.");
        assertAccepted(body, "index.max_docvalue_fields_search", "101");
    }

    @Test
    void limitsTermsInNestedQueries() {
        Value value = Value.newBuilder().setStringValue("").build();
        SearchBody body = search(Query.newBuilder()
                .setTerms(TermsQuery.newBuilder().addAllValues(Collections.nCopies(65_537, value)))
                .build());

        assertRefused(
                body,
                "The number of terms [65537] used in the Terms Query request has exceeded the allowed "
                        + "maximum of [65536]. "
                        + "This maximum can be set by changing the [index.max_terms_count] index level setting.");
        assertAccepted(body, "index.max_terms_count", "65537");
    }

    @Test
    void limitsRegexLengthInQueriesAndAggregations() {
        String regex = "a".repeat(1001);
        String refusal =
                "The length of regex [1001] used in the Regexp Query request has exceeded the allowed maximum of "
                        + "[1000]. This maximum can be set by changing the [index.max_regex_length] index level "
                        + "setting.";
        SearchBody query = search(Query.newBuilder()
                .setRegexp(RegexpQuery.newBuilder().setValue(regex))
                .build());
        SearchBody aggregation = SearchBody.newBuilder()
                .setShard(ShardSearchRequest.newBuilder()
                        .addAggregations(Aggregation.newBuilder()
                                .setTerms(TermsAggregation.newBuilder().setExcludeRegexp(regex))))
                .build();

        assertRefused(query, refusal);
        assertRefused(aggregation, refusal);
        assertAccepted(query, "index.max_regex_length", "1001");
    }

    @Test
    void measuresTheDepthOfNestedQueriesAlsoInTopHits() {
        Query.Builder twice = Query.newBuilder();
        twice.getNestedBuilder().getQueryBuilder().getNestedBuilder().setPath("a");
        InnerHits.Builder hits = InnerHits.newBuilder();
        hits.getFetchBuilder().addInnerHitsBuilder().setQuery(twice);
        SearchBody.Builder body = SearchBody.newBuilder();
        body.getShardBuilder()
                .setQuery(twice.getNested().getQuery())
                .addAggregationsBuilder()
                .setTopHits(hits.build().toByteString());
        assertThat(new QuerySizes(body.build()).nestedDepth).isEqualTo(2);
    }

    private static SearchBody search(Query inner) {
        return SearchBody.newBuilder()
                .setShard(ShardSearchRequest.newBuilder()
                        .setQuery(Query.newBuilder()
                                .setBool(BoolQuery.newBuilder().addMustNot(inner))))
                .build();
    }

    private static void assertRefused(SearchBody body, String refusal) {
        assertThatThrownBy(() -> new SearchLimits(body).check(DEFAULTS)).hasMessage(refusal);
    }

    private static void assertAccepted(SearchBody body, String setting, String value) {
        IndexMetadata index = DEFAULTS.toBuilder().putSettings(setting, value).build();
        assertThatCode(() -> new SearchLimits(body).check(index)).doesNotThrowAnyException();
    }
}
