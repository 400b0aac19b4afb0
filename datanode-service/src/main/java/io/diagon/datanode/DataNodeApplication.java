package io.diagon.datanode;

import io.diagon.membership.DnsCache;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.FullyQualifiedAnnotationBeanNameGenerator;

/** The Spring Boot application of a data node. */
@SpringBootApplication(nameGenerator = FullyQualifiedAnnotationBeanNameGenerator.class)
public class DataNodeApplication {
    /** Limits the DNS cache time before Spring starts. */
    public static void main(String[] args) {
        DnsCache.limitTtl();
        SpringApplication.run(DataNodeApplication.class, args);
    }
}
