package io.diagon.datanode.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteOrigin;
import io.diagon.protocol.write.WriteResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The id of a document is the name of the field that it needs. Fields that begin with "never" are not added to the
 * mapping.
 */
class DynamicMappingWriterTest {
    private final List<String> mapped = new ArrayList<>(List.of("known"));
    private int proposals;
    private boolean looksAhead;

    private final DynamicMappingWriter writes = new DynamicMappingWriter((shard, needed) -> {
        proposals++;
        for (FieldMapping field : needed.getPropertiesList()) {
            if (field.getName().startsWith("refused")) {
                throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "Limit of total fields [1] has been exceeded");
            }
            if (!field.getName().startsWith("never")) {
                mapped.add(field.getName());
            }
        }
        return IndexMapping.getDefaultInstance();
    });

    @Test
    void documentWithAnUnmappedFieldFailsAlone() {
        List<WriteResult> results = write(WriteOrigin.PRIMARY, "known", "never1", "new", "never2", "refused", "known");
        assertThat(results)
                .extracting(result -> result.getFailure().getReason())
                .containsExactly(
                        "",
                        "Could not dynamically add mapping for field [never1].",
                        "",
                        "Could not dynamically add mapping for field [never2].",
                        "Limit of total fields [1] has been exceeded",
                        "");
        assertThat(results.get(1).getFailure().getCode()).isEqualTo(ErrorCode.MAPPER_PARSING.number());
        assertThat(proposals).isEqualTo(5);
    }

    @Test
    void rejectedFieldOfALaterDocumentFailsOnlyThatOne() {
        looksAhead = true;
        assertThat(write(WriteOrigin.PRIMARY, "first", "refused", "last"))
                .extracting(WriteResult::hasFailure)
                .containsExactly(false, true, false);
    }

    @Test
    void longFailuresOfManyCallsAreShortened() {
        String field = "never" + "x".repeat(4000);
        List<WriteResult> results =
                write(WriteOrigin.PRIMARY, Collections.nCopies(1000, field).toArray(String[]::new));
        assertThat(results.getFirst().getFailure().getReason()).contains(field);
        assertThat(results.stream().mapToInt(WriteResult::getSerializedSize).sum())
                .isLessThan(1 << 20);
    }

    @Test
    void replayedDocumentIsWrittenWithoutRejectedFields() {
        assertThat(write(WriteOrigin.HISTORY, "known", "never", "refused", "new", "known"))
                .extracting(WriteResult::getOutcome)
                .containsOnly(WriteResult.Outcome.CREATED)
                .hasSize(5);
    }

    private List<WriteResult> write(WriteOrigin origin, String... ids) {
        WriteBatch.Builder batch = WriteBatch.newBuilder().setOrigin(origin);
        for (String id : ids) {
            batch.addOperations(WriteOperation.newBuilder().setId(id));
        }
        return writes.write(
                ShardId.getDefaultInstance(),
                _ -> {},
                batch.build(),
                this::engine,
                MemoryAccount.upTo(Long.MAX_VALUE / 8));
    }

    private WriteBatchResult engine(WriteBatch batch) {
        WriteBatchResult.Builder result = WriteBatchResult.newBuilder();
        for (WriteOperation operation : batch.getOperationsList()) {
            if (!mapped.contains(operation.getId()) && !batch.getLeaveUnmapped()) {
                for (WriteOperation each :
                        looksAhead ? batch.getOperationsList().reversed() : List.of(operation)) {
                    result.getMappingUpdateBuilder()
                            .addPropertiesBuilder()
                            .setName(each.getId())
                            .setType(FieldType.LONG);
                }
                return result.build();
            }
            result.addResults(WriteResult.newBuilder().setOutcome(WriteResult.Outcome.CREATED));
        }
        return result.build();
    }
}
