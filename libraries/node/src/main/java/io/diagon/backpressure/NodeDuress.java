package io.diagon.backpressure;

import io.diagon.settings.BackpressureSettings;
import java.util.Map;

/**
 * Tells whether the CPU or the heap of this node has been above its threshold several times in a row. Not thread-safe.
 */
final class NodeDuress {
    private int cpuBreaches;
    private int heapBreaches;
    private int limit = 1;

    /**
     * Adds a measurement.
     *
     * @param cpu the share of the processors that the process uses, from 0 to 1
     * @param heap the share of the heap that is used, from 0 to 1
     */
    void add(double cpu, double heap, Map<String, String> settings) {
        limit = BackpressureSettings.SUCCESSIVE_BREACHES.in(settings);
        cpuBreaches = cpu >= BackpressureSettings.CPU_THRESHOLD.in(settings) ? cpuBreaches + 1 : 0;
        heapBreaches = heap >= BackpressureSettings.HEAP_THRESHOLD.in(settings) ? heapBreaches + 1 : 0;
    }

    boolean isCpuInDuress() {
        return cpuBreaches >= limit;
    }

    boolean isHeapInDuress() {
        return heapBreaches >= limit;
    }
}
