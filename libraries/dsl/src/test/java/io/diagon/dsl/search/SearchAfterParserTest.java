package io.diagon.dsl.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortValue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class SearchAfterParserTest {
    @Test
    void unsignedLongsCanBeNumbersOrText() {
        assertThat(parse("5").getUnsignedLongValue()).isEqualTo(5);
        assertThat(parse("\"5\"").getUnsignedLongValue()).isEqualTo(5);
        assertThat(parse("\"5.0\"").getUnsignedLongValue()).isEqualTo(5);
        assertThat(parse("18446744073709551615").getUnsignedLongValue()).isEqualTo(-1L);
    }

    @Test
    void invalidUnsignedLongsAreRejected() {
        assertRejected("\"x\"", "For input string: \"x\"");
        assertRejected("\"\"", "For input string: \"\"");
        assertRejected("1.5", "Value [1.5] has a decimal part");
        assertRejected("-1", "Value [-1] is out of range for an unsigned long");
        assertRejected("18446744073709551616", "Value [18446744073709551616] is out of range for an unsigned long");
        assertRejected("\"1e999999999\"", "Value [1e999999999] is out of range for an unsigned long");
        assertRejected("\"1e-999999999\"", "Value [1e-999999999] has a decimal part");
    }

    private static void assertRejected(String value, String reason) {
        assertThatThrownBy(() -> parse(value)).isInstanceOfSatisfying(SearchException.class, failure -> {
            assertThat(failure.code()).isEqualTo(ErrorCode.ILLEGAL_ARGUMENT);
            assertThat(failure.getMessage()).contains(reason);
        });
    }

    private static SortValue parse(String value) {
        IndexMapping mapping = IndexMapping.newBuilder()
                .addProperties(FieldMapping.newBuilder().setName("big").setType(FieldType.UNSIGNED_LONG))
                .build();
        Json values = Json.parse(ByteString.copyFrom(("[" + value + "]").getBytes(StandardCharsets.UTF_8)));
        SortField sort = SortField.newBuilder().setField("big").build();
        return SearchAfterParser.parse(values, List.of(sort), new FieldCatalog(() -> List.of(mapping)))
                .get(0);
    }
}
