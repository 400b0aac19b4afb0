package io.diagon.coordinator.config;

import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.jobs.JobRunner;
import io.diagon.coordinator.core.jobs.JobStates;
import io.diagon.coordinator.core.jobs.JobTurns;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.coordinator.core.jobs.Outbox;
import io.diagon.coordinator.core.jobs.SystemDocuments;
import io.diagon.coordinator.core.notifications.AwsChannels;
import io.diagon.coordinator.core.notifications.Channels;
import io.diagon.coordinator.core.notifications.Notifier;
import io.diagon.coordinator.core.notifications.SmtpLogins;
import io.diagon.coordinator.core.worker.FrontClient;
import io.diagon.coordinator.http.JobLogins;
import io.diagon.coordinator.http.SystemRetention;
import java.nio.file.Path;
import java.util.List;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;

/** The components of channels, and of the jobs that run for users. */
@Configuration(proxyBeanMethods = false)
@Import({
    Secrets.class,
    Channels.class,
    Notifier.class,
    SystemDocuments.class,
    JobLogins.class,
    SystemRetention.class,
    JobStates.class,
    Outbox.class,
    JobTurns.class,
    JobRunner.class
})
class JobConfiguration {
    @Bean
    SmtpLogins smtpLogins(Environment environment) {
        return Binder.get(environment).bindOrCreate("diagon.notifications", SmtpLogins.class);
    }

    @Bean
    AwsChannels awsChannels(Environment environment) {
        return new AwsChannels(Binder.get(environment)
                .bind("diagon.notifications.aws-module", String.class)
                .map(Path::of)
                .orElse(null));
    }

    /** A worker starts no work on a schedule. */
    @Bean
    @Profile(FrontClient.IN_FRONT)
    InitializingBean scheduledJobs(Jobs jobs, JobRunner runner, List<Jobs.Source> sources) {
        return () -> {
            runner.schedule(jobs);
            sources.forEach(source -> source.schedule(jobs));
        };
    }
}
