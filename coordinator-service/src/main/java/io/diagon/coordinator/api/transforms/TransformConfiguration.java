package io.diagon.coordinator.api.transforms;

import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.http.JobLogins;
import io.diagon.memory.RequestBreaker;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** The jobs of both kinds. */
@Configuration(proxyBeanMethods = false)
@Import(PivotRun.Services.class)
class TransformConfiguration {
    @Bean
    JobKind transformJobs(PivotRun.Services services, JobLogins logins, RequestBreaker breaker) {
        return new PivotJobs(PivotKind.TRANSFORM, services, logins, breaker);
    }

    @Bean
    JobKind rollupJobs(PivotRun.Services services, JobLogins logins, RequestBreaker breaker) {
        return new PivotJobs(PivotKind.ROLLUP, services, logins, breaker);
    }
}
