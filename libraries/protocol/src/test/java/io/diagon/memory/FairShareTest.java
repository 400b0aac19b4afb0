package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

    @ParameterizedTest
    @EnumSource
    void noUserExhaustsAnItemOfTheLedger(Ledger.Item item) {
        Ledger ledger = new Ledger();
        FairShare ofItem = ledger.share(item, () -> 10);
        assertThat(ofItem.acquireUpTo("greedy", 10)).isEqualTo(8);
        assertThat(ofItem.tryAcquire("other", 1)).isTrue();
        assertThat(Ledger.sum(ledger.usage()).getHeldMap()).containsEntry(item.label(), 9L);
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
