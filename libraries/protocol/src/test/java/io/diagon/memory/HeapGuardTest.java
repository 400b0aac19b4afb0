package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The heap has 100 bytes. */
class HeapGuardTest {
    private long live;
    private long garbage;
    private long young;
    private int collections;
    private final HeapGuard guard = new HeapGuard(100, () -> live + garbage + young, () -> live + garbage, () -> {
        collections++;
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
