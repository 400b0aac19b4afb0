package io.diagon.coordinator.core.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.TermQuery;
import io.diagon.protocol.search.SearchContext;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class SearchContextsTest {
    private static final SearchContext CONTEXT = SearchContext.newBuilder()
            .setClusterUuid("uuid")
            .addReaders(SearchContext.Reader.newBuilder()
                    .setShard(ShardId.newBuilder().setIndexName("payroll"))
                    .setNodeId("node")
                    .setReaderId("reader"))
            .addFilters(SearchContext.IndexFilter.newBuilder()
                    .setFilter(Query.newBuilder().setTerm(TermQuery.newBuilder().setField("department"))))
            .build();

    private static SearchContexts of(String secret) {
        return new SearchContexts(() -> ByteString.copyFromUtf8(secret));
    }

    private static void assertRefused(SearchContexts contexts, String id, Kind kind) {
        assertThatThrownBy(() -> contexts.decode(id, kind))
                .as(id)
                .isInstanceOfSatisfying(
                        SearchException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.ILLEGAL_ARGUMENT));
    }

    @Test
    void onlyCoordinatorsOfTheClusterCanDecodeAnId() {
        String id = of("secret").encode(CONTEXT, Kind.SCROLL);
        assertThat(of("secret").decode(id, Kind.SCROLL)).isEqualTo(CONTEXT);
        assertRefused(of("another"), id, Kind.SCROLL);
        assertRefused(of("secret"), id, Kind.POINT_IN_TIME);
    }

    @Test
    void idsAreConfidentialAndCanNotBeForged() {
        SearchContexts contexts = of("secret");
        String id = contexts.encode(CONTEXT, Kind.POINT_IN_TIME);
        byte[] bytes = Base64.getUrlDecoder().decode(id);
        assertThat(new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1))
                .doesNotContain("payroll", "department");
        Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
        for (int i = 0; i < bytes.length; i++) {
            byte[] changed = bytes.clone();
            changed[i] ^= 1;
            assertRefused(contexts, encoder.encodeToString(changed), Kind.POINT_IN_TIME);
        }
        assertRefused(contexts, encoder.encodeToString(CONTEXT.toByteArray()), Kind.POINT_IN_TIME);
        for (String other : new String[] {"", "nonsense", "%", "AAAA", "A".repeat(5 << 20)}) {
            assertRefused(contexts, other, Kind.POINT_IN_TIME);
        }
    }

    @Test
    void twoIdsOfOnePointInTimeShareNoKeyStream() {
        SearchContexts contexts = of("secret");
        SearchContext opened = CONTEXT.toBuilder().setSalt(contexts.newSalt()).build();
        String id = contexts.encode(opened, Kind.POINT_IN_TIME);
        assertThat(contexts.encode(opened, Kind.POINT_IN_TIME)).isEqualTo(id);
        assertThat(contexts.encode(opened.toBuilder().clearFilters().build(), Kind.POINT_IN_TIME))
                .doesNotStartWith(id.substring(0, 24));
    }

    @Test
    void coordinatorDecodesItsOwnIdsWithoutAClusterSecret() {
        SearchContexts contexts = of("");
        String id = contexts.encode(CONTEXT, Kind.SCROLL);
        assertThat(contexts.decode(id, Kind.SCROLL)).isEqualTo(CONTEXT);
        assertRefused(of(""), id, Kind.SCROLL);
    }
}
