package io.diagon.datanode.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.StringList;
import io.diagon.protocol.shard.CheckDefinitionRequest;
import org.junit.jupiter.api.Test;

class ShardDefinitionTest {
    private final CheckDefinitionRequest.Builder index =
            CheckDefinitionRequest.newBuilder().setIndexName("films");

    private void check() {
        ShardSettings.check(index.build(), new NativeEngines());
    }

    @Test
    void unknownAnalyzerIsRejected() {
        index.getMappingBuilder()
                .addProperties(FieldMapping.newBuilder()
                        .setName("title")
                        .setType(FieldType.TEXT)
                        .setAnalyzer("mine"));
        assertThatThrownBy(this::check)
                .isInstanceOfSatisfying(
                        SearchException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MAPPER_PARSING))
                .hasMessage("analyzer [mine] has not been configured in mappings");
        index.getAnalysisBuilder()
                .addAnalyzers(AnalysisComponent.newBuilder()
                        .setName("mine")
                        .setType("custom")
                        .putParameters("tokenizer", list("standard")));
        check();
    }

    @Test
    void limitsOfTheSettingsApplyOnlyToNewDefinitions() {
        index.getAnalysisBuilder()
                .addTokenizers(AnalysisComponent.newBuilder()
                        .setName("grams")
                        .setType("ngram")
                        .putParameters("max_gram", list("4")));
        assertThatThrownBy(this::check).hasMessageContaining("must be less than or equal to: [1] but was [3]");
        index.putSettings("index.max_ngram_diff", "3");
        check();
        index.clearSettings().setKeepsAnalysis(true);
        check();
    }

    private static StringList list(String value) {
        return StringList.newBuilder().addValues(value).build();
    }
}
