package io.diagon.metrics;

import io.diagon.memory.MemoryProbe;
import io.diagon.worker.Supervisor;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;

/** The metrics of a node's workers. */
public record WorkerMetrics(Supervisor supervisor) implements MeterBinder {
    /** Runs in a worker whose node adds up its meters. */
    public static void bindOwnProcess(MeterRegistry meters) {
        Runtime jvm = Runtime.getRuntime();
        Gauge.builder("diagon.workers.heap.bytes", () -> jvm.totalMemory() - jvm.freeMemory())
                .description("used heap of the workers")
                .register(meters);
        Gauge.builder(
                        "diagon.workers.resident.bytes",
                        () -> MemoryProbe.residentBytes().orElse(0))
                .description("resident memory of the workers")
                .register(meters);
        FunctionCounter.builder(
                        "diagon.workers.cpu.seconds",
                        ProcessHandle.current(),
                        process -> process.info()
                                        .totalCpuDuration()
                                        .orElse(Duration.ZERO)
                                        .toMillis()
                                / 1e3)
                .description("CPU time of the workers")
                .register(meters);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("diagon.workers.running", supervisor, all -> all.workers().size())
                .description("worker processes that take calls")
                .register(registry);
        FunctionCounter.builder("diagon.workers.failures", supervisor, Supervisor::failures)
                .description("workers that have ended without being idle")
                .register(registry);
        Gauge.builder("diagon.workers.blamed.owners", supervisor, Supervisor::blamedOwners)
                .description("users and indices that have ended a worker in the last ten minutes")
                .register(registry);
    }
}
