package io.diagon.coordinator.config;

import com.sun.management.OperatingSystemMXBean;
import io.diagon.coordinator.core.access.AuditLog;
import io.diagon.coordinator.core.access.resources.SecuritySource;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.Registration;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.core.worker.FrontClient;
import io.diagon.coordinator.core.worker.FrontService;
import io.diagon.coordinator.core.worker.NodeMeters;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.coordinator.http.WorkerRequests;
import io.diagon.kubernetes.DynamicConfiguration;
import io.diagon.memory.Ledger;
import io.diagon.metrics.WorkerMetrics;
import io.diagon.worker.Supervisor;
import io.diagon.worker.WorkerCommand;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.util.unit.DataSize;

/** The supervisor of this coordinator's workers. */
@Configuration(proxyBeanMethods = false)
@Profile(FrontClient.IN_FRONT)
@ConditionalOnBooleanProperty(name = "diagon.worker.enabled", matchIfMissing = true)
class FrontConfiguration {
    static final String NODE_ID = "diagon.worker.node-id";
    /** An idle worker needs a third of this. */
    private static final long MIN_HEAP_BYTES = 128 << 20;

    @Bean
    Supervisor supervisor(
            @Value("${diagon.worker.heap:0}") DataSize ownHeap,
            @Value("${diagon.worker.total-memory:0}") DataSize ownTotal,
            Ledger ledger) {
        long total = ownTotal.toBytes() > 0
                ? ownTotal.toBytes()
                : ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();
        long usual = Math.min(2 * Runtime.getRuntime().maxMemory(), total / 3);
        long heap = Math.max(MIN_HEAP_BYTES, ownHeap.toBytes() > 0 ? ownHeap.toBytes() : usual);
        WorkerCommand command = WorkerCommand.of(WorkerApplication.class);
        Supervisor supervisor = new Supervisor("requests", command, heap, Math.max(MIN_HEAP_BYTES, heap / 4), ledger);
        supervisor.limitMemory(total);
        return supervisor;
    }

    @Bean
    WorkerMetrics workerMetrics(Supervisor supervisor) {
        return new WorkerMetrics(supervisor);
    }

    @Bean
    PrometheusRegistry nodeMeters(NodeProcesses processes, ObjectProvider<ClusterStateWatcher> watcher) {
        return new NodeMeters(processes, () -> watcher.getObject().current());
    }

    @Bean
    WorkerRequests workerRequests(Supervisor supervisor, TaskRegistry tasks, ClusterStateWatcher watcher) {
        return new WorkerRequests(supervisor, tasks, watcher::current);
    }

    @Bean
    Closeable frontService(
            Supervisor supervisor,
            ConfigurableEnvironment environment,
            Registration registration,
            @Nullable DynamicConfiguration dynamic,
            ClusterStateWatcher watcher,
            NodeProcesses processes,
            @Nullable SecuritySource security,
            @Nullable AuditLog audit)
            throws IOException {
        Map<String, String> properties = new HashMap<>();
        environment.getPropertySources().stream()
                .filter(source -> !source.getName().startsWith("system")) // a worker inherits these
                .flatMap(source -> source instanceof EnumerablePropertySource<?> listed
                        ? Stream.of(listed.getPropertyNames())
                        : Stream.empty())
                .filter(name -> !name.matches("spring\\.(config|main|profiles|application\\.pid).*|logging\\.file.*"))
                .forEach(name -> properties.put(name, environment.resolvePlaceholders("${" + name + "}")));
        properties.put(NODE_ID, registration.id());
        return new FrontService(
                        properties, dynamic == null ? Map::of : dynamic::values, watcher, processes, security, audit)
                .listen(supervisor.directory());
    }

    /** The coordinator is not ready before its first worker, so no first query waits. */
    @Bean
    @DependsOn("frontService")
    @ConditionalOnBooleanProperty(name = "diagon.worker.keep-ready", matchIfMissing = true)
    BooleanSupplier hasWorkerStarted(Supervisor supervisor) {
        supervisor.keepReady();
        AtomicBoolean hasStarted = new AtomicBoolean();
        return () -> {
            hasStarted.compareAndSet(false, !supervisor.workers().isEmpty());
            return hasStarted.get();
        };
    }
}
