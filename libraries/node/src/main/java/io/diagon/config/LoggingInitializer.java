package io.diagon.config;

import ch.qos.logback.classic.LoggerContext;
import io.diagon.logging.LogValues;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Installs {@link LogValues} in every service, after Spring has configured Logback. */
public final class LoggingInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext application) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
            LogValues.install(logback);
        }
    }
}
