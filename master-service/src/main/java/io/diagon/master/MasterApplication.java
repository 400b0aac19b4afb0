package io.diagon.master;

import io.diagon.membership.DnsCache;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.FullyQualifiedAnnotationBeanNameGenerator;

/** Starts a master. Masters replicate the cluster state by Raft, detect failed nodes and allocate shards. */
@SpringBootApplication(nameGenerator = FullyQualifiedAnnotationBeanNameGenerator.class)
public class MasterApplication {
    /** Limits the DNS cache time before Spring starts. */
    public static void main(String[] args) {
        DnsCache.limitTtl();
        SpringApplication.run(MasterApplication.class, args);
    }
}
