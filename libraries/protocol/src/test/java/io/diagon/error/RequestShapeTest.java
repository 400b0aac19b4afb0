package io.diagon.error;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.TermQuery;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOperation;
import org.junit.jupiter.api.Test;

class RequestShapeTest {
    private static Query term(String field, String value) {
        return Query.newBuilder()
                .setTerm(TermQuery.newBuilder()
                        .setField(field)
                        .setValue(Value.newBuilder().setStringValue(value)))
                .build();
    }

    @Test
    void describesASearchWithoutItsValues() {
        ShardSearchRequest search = ShardSearchRequest.newBuilder()
                .setQuery(term("name", "secret"))
                .setSize(10)
                .addAggregations(Aggregation.newBuilder()
                        .setName("mine")
                        .setTerms(TermsAggregation.newBuilder()
                                .setSource(ValueSource.newBuilder()
                                        .setField("unmapped")
                                        .setMissing(Value.newBuilder().setStringValue("x")))))
                .build();

        assertThat(RequestShape.of(search))
                .isEqualTo("query{term{field{name} value{string_value}}} size"
                        + " aggregations{name terms{source{field{unmapped} missing{string_value}}}}");
    }

    @Test
    void theNumberOfValuesDoesNotMatter() {
        BoolQuery.Builder one = BoolQuery.newBuilder().addMust(term("name", "a"));
        BoolQuery.Builder two =
                BoolQuery.newBuilder().addMust(term("name", "b")).addMust(term("name", "c"));

        assertThat(RequestShape.of(two.build())).isEqualTo(RequestShape.of(one.build()));
        assertThat(RequestShape.of(two.addMust(term("other", "d")).build())).isNotEqualTo(RequestShape.of(one.build()));
    }

    private static long hash(ShardSearchRequest search) {
        return RequestShape.hash(ShardSearchRequest.getDescriptor(), search.toByteString());
    }

    @Test
    void theHashDependsOnFieldsAndMagnitudesOnly() {
        ShardSearchRequest search = ShardSearchRequest.newBuilder()
                .setQuery(term("name", "green"))
                .setSize(10)
                .build();
        long hash = hash(search);

        assertThat(hash(search.toBuilder()
                        .setQuery(term("name", "brown"))
                        .setSize(12)
                        .build()))
                .isEqualTo(hash);
        assertThat(hash(search.toBuilder().setQuery(term("other", "green")).build()))
                .isNotEqualTo(hash);
        assertThat(hash(search.toBuilder().setSize(10_000).build())).isNotEqualTo(hash);
    }

    @Test
    void onlyTheNumberOfTermsChangesTheHash() {
        assertThat(hashOfTerms("a", "longer"))
                .isEqualTo(hashOfTerms("longer", "ab"))
                .isNotEqualTo(hashOfTerms("a"));
    }

    private static long hashOfTerms(String... terms) {
        ShardSearchRequest.Builder search = ShardSearchRequest.newBuilder();
        for (String term : terms) {
            search.getQueryBuilder().getTermsBuilder().addValuesBuilder().setStringValue(term);
        }
        return hash(search.build());
    }

    @Test
    void describesADocumentByItsMemberNamesEvenIfItIsTruncated() {
        WriteBatch batch = WriteBatch.newBuilder()
                .addOperations(WriteOperation.newBuilder()
                        .setId("7")
                        .setSource(ByteString.copyFromUtf8(
                                "{\"a\" : \"x\\\"y: \", \"b\": [{\"c\": 1}, {\"c\": 2}], \"d\": \"cut \\")))
                .build();

        assertThat(RequestShape.of(batch)).isEqualTo("operations{id source{a b c d}}");
    }
}
