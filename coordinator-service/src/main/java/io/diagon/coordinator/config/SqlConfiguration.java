package io.diagon.coordinator.config;

import io.diagon.memory.Ledger;
import io.diagon.sql.spill.SpillDirectory;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.unit.DataSize;

/** Creates the spill directory of SQL and PPL. */
@Configuration(proxyBeanMethods = false)
class SqlConfiguration {
    @Bean
    SpillDirectory spillDirectory(
            @Value("${diagon.sql.spill.directory:${diagon.path.data:data}/spill}") String path,
            @Value("${diagon.sql.spill.limit:10GB}") DataSize limit,
            Ledger ledger,
            MeterRegistry meters) {
        SpillDirectory directory = new SpillDirectory(Path.of(path), limit.toBytes(), ledger);
        Gauge.builder("diagon.sql.spill.bytes", directory, SpillDirectory::usedBytes)
                .description("disk space that running queries use")
                .register(meters);
        Gauge.builder("diagon.sql.spill.limit.bytes", directory, SpillDirectory::limitBytes)
                .description("limit for the disk space that running queries use")
                .register(meters);
        FunctionCounter.builder("diagon.sql.spill.written.bytes", directory, SpillDirectory::writtenBytes)
                .description("bytes that queries have written to the spill directory")
                .register(meters);
        return directory;
    }
}
