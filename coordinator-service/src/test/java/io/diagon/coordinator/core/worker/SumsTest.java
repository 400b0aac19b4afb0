package io.diagon.coordinator.core.worker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import java.util.Map;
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

    @Test
    void aKeptSumGrowsWithItsNumbersAndNotWithNewNames() {
        Json text = Json.of("t".repeat(300_000));
        Json same = Json.object(Map.of("count", Json.of(1), "a", text, "b", text));
        assertThat(Sums.addWithin(same, same).at("count").asInt()).isEqualTo(2);

        Json sum = Json.EMPTY_OBJECT;
        for (int i = 0; i < 10; i++) {
            sum = Sums.addWithin(sum, text.under("pipeline" + i));
        }
        assertThat(sum.members()).hasSizeLessThan(3).containsKey("pipeline9");
    }
}
