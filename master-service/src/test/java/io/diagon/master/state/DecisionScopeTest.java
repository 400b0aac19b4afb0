package io.diagon.master.state;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.IndexTemplates;
import io.diagon.protocol.cluster.IndexTemplate;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class DecisionScopeTest {
    @Test
    void theComparisonOfManyPatternsEndsAtTheLimit() {
        IndexTemplate one = IndexTemplate.newBuilder()
                .addAllIndexPatterns(Collections.nCopies(100, "a*"))
                .build();
        IndexTemplate other = IndexTemplate.newBuilder()
                .addAllIndexPatterns(Collections.nCopies(100, "b*"))
                .build();

        assertThatThrownBy(() -> new DecisionScope(Duration.ZERO).run(() -> IndexTemplates.overlap(one, other)))
                .hasMessageContaining("too long");
    }
}
