package io.diagon.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchResultParserTest {
    @Test
    void cutsTheLaterErrorsOfAHugeResult() throws IOException {
        WriteResult.Builder failed = WriteResult.newBuilder();
        failed.getFailureBuilder().setCode(1).setReason("a".repeat(1 << 20));
        byte[] sent = WriteBatchResult.newBuilder()
                .addAllResults(Collections.nCopies(10, failed.build()))
                .build()
                .toByteArray();

        WriteBatchResult parsed = new BatchResultParser().parseFrom(NativeInput.of(ByteBuffer.wrap(sent)));

        assertThat(parsed.getResults(0)).isEqualTo(failed.build());
        assertThat(parsed.getResults(9).getFailure().getReason()).hasSize(200);
        assertThat(parsed.getResults(9).getFailure().getCode()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"20000, 20000", "100000, 0"})
    void keepsTheResultsButNoHugeMapping(int fields, int parsedFields) throws IOException {
        WriteBatchResult.Builder sent = WriteBatchResult.newBuilder()
                .addResults(WriteResult.newBuilder().setSeqNo(7));
        sent.getMappingUpdateBuilder()
                .addAllProperties(Collections.nCopies(
                        fields, FieldMapping.newBuilder().setName("a").build()));

        WriteBatchResult parsed = new BatchResultParser().parseFrom(sent.build().toByteString());

        assertThat(parsed.getResultsList()).isEqualTo(sent.getResultsList());
        assertThat(parsed.hasMappingUpdate()).isTrue();
        assertThat(parsed.getMappingUpdate().getPropertiesCount()).isEqualTo(parsedFields);
    }
}
