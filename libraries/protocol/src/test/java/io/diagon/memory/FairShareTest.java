package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FairShareTest {
    private final FairShare share = new Ledger().share(Ledger.Item.REQUEST_BYTES, () -> 1000);

    private long takeAll(String user) {
        return LongStream.range(0, 2000).filter(_ -> share.tryAcquire(user, 1)).count();
    }

    @Test
    void eachUserLeavesRoomForTheNext() {
        assertThat(takeAll("first")).isEqualTo(800);
        assertThat(takeAll("second")).isEqualTo(160);
        assertThat(takeAll(FairShare.NO_USER)).isEqualTo(40);

        share.release("first", 800);
        assertThat(takeAll("first")).isEqualTo(640);
    }

    @Test
    void theUsersOfAGroupShareItsPart() {
        assertThat(takeAll(Sender.inGroup("first", "team").key())).isEqualTo(640);
        assertThat(takeAll(Sender.inGroup("second", "team").key())).isEqualTo(128);
        IntStream.range(0, 20)
                .forEach(user -> takeAll(Sender.inGroup("user" + user, "team").key()));
        assertThat(takeAll("other")).isEqualTo(160);
    }

    @Test
    void aSoftShareOfMemoryAppliesWhenHalfOfItIsUsed() {
        assertThat(takeAll(new Sender("", "enforced", 1, 0.1, true, true).key()))
                .isEqualTo(100);
        assertThat(takeAll(new Sender("", "soft", 1, 0.1, false, true).key())).isEqualTo(400);
        assertThat(takeAll(new Sender("", "late", 1, 0.2, false, true).key())).isEqualTo(200);
    }

    @Test
    void onlyARequestThatIsAloneMayExceedTheLimit() {
        assertThat(share.tryAcquireOrAlone("first", 5000)).isTrue();
        assertThat(share.tryAcquireOrAlone("second", 1)).isFalse();
    }
}
