package io.diagon.coordinator.core.worker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class SumsTest {
    private static JsonNode tree(String json) {
        return MessageJson.MAPPER.readTree(json.replace('\'', '"'));
    }

    @Test
    void theProcessorsOfAChangedPipelineStartAnew() {
        JsonNode older = tree("{'same': [{'set': 1}], 'changed': [{'set': 1}], 'highest': 2}");
        JsonNode newer = tree("{'same': [{'set': 2}], 'changed': [{'trim': 2}], 'highest': 1}");
        assertThat(Sums.add(older, newer).toString())
                .isEqualTo(tree("{'same': [{'set': 3}], 'changed': [{'trim': 2}], 'highest': 2.0}")
                        .toString());
    }
}
