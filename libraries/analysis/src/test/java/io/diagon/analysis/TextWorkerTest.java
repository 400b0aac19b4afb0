package io.diagon.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.memory.CurrentUser;
import org.junit.jupiter.api.Test;

class TextWorkerTest {
    private final TextWorker worker = new TextWorker();

    private String blamed(String user, String index) {
        return CurrentUser.call(user, () -> worker.senderIn(index));
    }

    @Test
    void blamesTheSenderTogetherWithTheOwnerOfTheIndex() {
        worker.setOwners(index -> index.substring(0, 3));

        assertThat(blamed("ann", "ann-1")).isEqualTo(blamed("ann", "ann-2"));
        assertThat(blamed("bob", "ann-1"))
                .isEqualTo(blamed("bob", "ann-2"))
                .isNotIn(blamed("ann", "ann-1"), blamed("bob", "bob-1"));
        assertThat(blamed("", "ann-1")).isNotEqualTo(blamed("", "ann-2"));
    }
}
