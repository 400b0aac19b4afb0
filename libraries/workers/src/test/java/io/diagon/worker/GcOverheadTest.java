package io.diagon.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.reflect.Reflection;
import java.lang.management.GarbageCollectorMXBean;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GcOverheadTest {
    @ParameterizedTest
    @CsvSource({"3600000, 0, true", "0, 0, false", "3600000, 1, false"})
    void onlyLongCollectionsOfAFullHeapAreAnExcess(long millisOfCollection, double heapShare, boolean isExcess) {
        AtomicLong collections = new AtomicLong();
        GarbageCollectorMXBean collector = Reflection.newProxy(GarbageCollectorMXBean.class, (_, method, _) -> {
            if (collections.addAndGet(10) > 80) {
                throw new CancellationException();
            }
            return collections.get() * (method.getName().equals("getCollectionTime") ? millisOfCollection : 1);
        });

        assertThat(catchThrowable(() -> GcOverhead.awaitExcess(collector, heapShare)) == null)
                .isEqualTo(isExcess);
    }
}
