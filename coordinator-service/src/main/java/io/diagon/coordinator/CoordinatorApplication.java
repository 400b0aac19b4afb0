package io.diagon.coordinator;

import io.diagon.membership.DnsCache;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.FullyQualifiedAnnotationBeanNameGenerator;

/** The coordinator: serves the REST API, sends requests to the data nodes and merges their responses. */
@SpringBootConfiguration
@EnableAutoConfiguration
// Full bean names, because some endpoints have the same class name as those of the actuator. The port of the metrics
// has a context of its own.
@ComponentScan(
        nameGenerator = FullyQualifiedAnnotationBeanNameGenerator.class,
        excludeFilters = @ComponentScan.Filter(ManagementContextConfiguration.class))
public class CoordinatorApplication {
    /**
     * The JVM does not preempt a virtual thread that computes. With one carrier thread per core, as by default, as many
     * long requests would stop all other virtual threads. With more carriers the kernel shares the cores. Each costs a
     * stack, once it is needed.
     */
    private static final int CARRIERS_PER_CORE = 16;

    /** Limits the DNS cache time and sets the default number of carrier threads before Spring starts. */
    public static void main(String[] args) {
        DnsCache.limitTtl();
        System.getProperties()
                .putIfAbsent(
                        "jdk.virtualThreadScheduler.parallelism",
                        String.valueOf(CARRIERS_PER_CORE * Runtime.getRuntime().availableProcessors()));
        SpringApplication.run(CoordinatorApplication.class, args);
    }
}
