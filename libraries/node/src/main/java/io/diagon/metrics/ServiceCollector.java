package io.diagon.metrics;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.diagon.cluster.BuildVersion;
import io.diagon.memory.MemoryProbe;
import io.diagon.protocol.shard.WorkloadUsage;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reports the version, the configuration hash and the memory of a service to Prometheus. */
public final class ServiceCollector implements MultiCollector {
    private static final int HASH_BYTES = 6;

    private final Labelled self;
    private final String configurationHash;
    private final MemoryProbe memory = new MemoryProbe(Path.of("/sys/fs/cgroup"), Path.of("/proc"));

    /** The labels of the service that reports. */
    public record Labelled(String cluster, String node, String role) {
        /** Starts an empty scrape whose values have the labels {@code cluster} and {@code node}, but no role. */
        public Samples samples() {
            return new Samples("cluster", cluster, "node", node);
        }
    }

    /** @param configuration the settings under {@code diagon} that the service started with */
    private ServiceCollector(Labelled self, Map<String, String> configuration) {
        this.self = self;
        this.configurationHash = configurationHash(configuration);
    }

    /** Creates the collector of this process, and adds it to the registry if there is one. */
    public static ServiceCollector register(
            Labelled self, Environment environment, ObjectProvider<PrometheusRegistry> prometheus) {
        Map<String, String> configuration = Binder.get(environment)
                .bind("diagon", Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of);
        ServiceCollector collector = new ServiceCollector(self, configuration);
        prometheus.ifAvailable(registry -> registry.register(collector));
        return collector;
    }

    /** Adds the metrics of a ledger to the registry, with the labels of this service. */
    public ServiceCollector withWorkloads(
            Supplier<List<WorkloadUsage>> entries, ObjectProvider<PrometheusRegistry> prometheus) {
        prometheus.ifAvailable(registry -> registry.register(new WorkloadCollector(self, entries)));
        return this;
    }

    @Override
    public MetricSnapshots collect() {
        Samples samples = self.samples()
                .info(
                        "diagon_build",
                        "version of the service",
                        "role",
                        self.role(),
                        "version",
                        BuildVersion.CURRENT,
                        "java",
                        Runtime.version().toString())
                .info(
                        "diagon_config_hash",
                        "hash of the settings that are equal on all nodes of a role",
                        "role",
                        self.role(),
                        "hash",
                        configurationHash);
        add(samples, "diagon_process_resident_bytes", "resident memory of the process", MemoryProbe.residentBytes());
        add(samples, "diagon_process_memory_maps", "mapped memory areas of the process", memory.memoryMaps());
        add(samples, "diagon_process_memory_maps_limit", "limit of mapped memory areas", memory.maxMemoryMaps());
        add(samples, "diagon_container_memory_bytes", "working set of the container", memory.workingSetBytes());
        add(samples, "diagon_container_memory_limit_bytes", "memory limit of the container", memory.limitBytes());
        return samples.snapshots();
    }

    private static void add(Samples samples, String name, String help, OptionalLong value) {
        value.ifPresent(known -> samples.gauge(name, help, known));
    }

    /**
     * A short hash that is equal on all nodes of a role with the same configuration.
     *
     * @param settings by name without {@code diagon.}, in any spelling that Spring accepts
     */
    static String configurationHash(Map<String, String> settings) {
        Map<String, String> shared = new TreeMap<>();
        settings.forEach((name, value) -> {
            String canonical = name.toLowerCase(Locale.ROOT).replace("-", "");
            if (!differsByNode(canonical)) {
                shared.put(canonical, value);
            }
        });
        Hasher digest = Hashing.sha256().newHasher();
        shared.forEach((name, value) -> digest.putString(name + '\0' + value + '\0', StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest.hash().asBytes(), 0, HASH_BYTES);
    }

    /** Names, addresses, directories, ports and disk space of a single node. */
    private static boolean differsByNode(String name) {
        return name.startsWith("node.")
                || name.startsWith("path.")
                || name.startsWith("grpc.")
                || name.equals("search.filecachesize")
                || name.equals("raft.directory")
                || name.equals("raft.port");
    }
}
