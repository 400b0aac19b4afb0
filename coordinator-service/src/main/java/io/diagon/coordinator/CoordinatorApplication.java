package io.diagon.coordinator;

import io.diagon.coordinator.config.WorkerApplication;
import io.diagon.membership.DnsCache;
import io.diagon.worker.Worker;
import java.io.IOException;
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

    /** Limits the DNS cache time before Spring starts. */
    public static void main(String[] args) throws IOException {
        if (Worker.isCurrentProcess()) {
            WorkerApplication.main(args);
            return;
        }
        DnsCache.limitTtl();

        SpringApplication.run(CoordinatorApplication.class, args);
    }
}
