package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The heap has 100 bytes. */
class HeapGuardTest {
    private long live;
    private long garbage;
    private long young;
    private int collections;
    private Runnable meanwhile = () -> {};
    private final HeapGuard guard = new HeapGuard(100, () -> live + garbage + young, () -> live + garbage, () -> {
        collections++;
        meanwhile.run();
        garbage = 0;
        young = 0;
    });

    @Test
    void youngGarbageCostsNoCollection() {
        live = 30;
        young = 60;
        assertThat(guard.hasRoom(10)).isTrue();
        assertThat(collections).isZero();
    }

    @Test
    void anAdmittedEstimateFitsTwice() {
        for (live = 0; live < 100; live += 10) {
            for (int bytes = 1; bytes < 100; bytes++) {
                if (guard.hasRoomForEstimate(bytes)) {
                    assertThat(live + 2 * bytes).as("%d beside %d", bytes, live).isLessThanOrEqualTo(100);
                }
            }
        }
    }

    @Test
    void inAFullHeapOnlyOneCallerWaits() {
        live = 90;
        assertThat(guard.hasRoom(1)).isFalse();
        meanwhile = () -> assertThat(CompletableFuture.supplyAsync(() -> guard.hasRoom(1)))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(false);

        assertThat(guard.hasRoom(1)).isFalse();
        assertThat(collections).isEqualTo(2);
    }

    @Test
    void onlyLiveObjectsRefuseAnAllocation() {
        live = 30;
        garbage = 60;
        assertThat(guard.hasRoom(10)).isTrue();
        live = 70;
        garbage = 20;
        assertThat(guard.hasRoom(10)).isFalse();
        assertThat(collections).isEqualTo(2);
        live = 30;
        garbage = 60;
        assertThat(guard.hasRoom(10)).as("after the end of the refused request").isTrue();
    }
}
