package io.diagon.coordinator.core.worker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import org.junit.jupiter.api.Test;

class SumsTest {
    private static Json tree(String json) {
        return MessageJson.read(ByteString.copyFromUtf8(json.replace('\'', '"')), Json.class);
    }

    @Test
    void theProcessorsOfAChangedPipelineStartAnew() {
        Json older = tree("{'same': [{'set': 1}], 'changed': [{'set': 1}], 'highest': 2}");
        Json newer = tree("{'same': [{'set': 2}], 'changed': [{'trim': 2}], 'highest': 1}");
        assertThat(Sums.add(older, newer).toBytes())
                .isEqualTo(tree("{'same': [{'set': 3}], 'changed': [{'trim': 2}], 'highest': 2}")
                        .toBytes());
    }
}
