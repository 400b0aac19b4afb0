package io.diagon.metrics;

import io.diagon.worker.Supervisor;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The metrics of a node's workers. */
public record WorkerMetrics(Supervisor supervisor) implements MeterBinder {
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
