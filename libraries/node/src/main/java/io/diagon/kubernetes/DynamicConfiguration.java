package io.diagon.kubernetes;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Applies dynamic settings to the running service. They override the configuration that the service started with. An
 * invalid value is logged and the last valid value stays in effect. Thread-safe.
 */
public final class DynamicConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(DynamicConfiguration.class);

    private final ConfigurableEnvironment environment;
    private final LogLevels logLevels;
    private final List<Live<?>> live = new ArrayList<>();
    private Map<String, Object> lastValues = Map.of();

    /** @param settings the dynamic settings of this service */
    public DynamicConfiguration(
            ConfigurableEnvironment environment, LoggingSystem logging, List<DynamicSettings<?>> settings) {
        this.environment = environment;
        this.logLevels = new LogLevels(logging);
        settings.forEach(one -> live.add(live(one)));
    }

    /** The values of the last {@link #apply}, as texts. */
    public synchronized Map<String, String> values() {
        return Maps.transformValues(lastValues, String::valueOf);
    }

    private <T> Live<T> live(DynamicSettings<T> settings) {
        return new Live<>(settings, bind(settings, new MapConfigurationPropertySource(Map.of())));
    }

    private static final class Live<T> {
        private final DynamicSettings<T> settings;
        private T current;

        Live(DynamicSettings<T> settings, T current) {
            this.settings = settings;
            this.current = current;
        }
    }

    /**
     * @param values all dynamic values by key. A key that is missing now gets back the value that the service started
     *     with.
     */
    public synchronized void apply(Map<String, Object> values) {
        if (values.equals(lastValues)) {
            return;
        }
        MapConfigurationPropertySource source = new MapConfigurationPropertySource(values);
        warnAboutStaticSettings(source, new MapConfigurationPropertySource(lastValues));
        lastValues = Map.copyOf(values);
        live.forEach(one -> apply(one, source));
        logLevels.set(levels(source));
    }

    private <T> void apply(Live<T> one, MapConfigurationPropertySource source) {
        try {
            T next = bind(one.settings, source);
            if (!next.equals(one.current)) {
                one.settings.apply().accept(next);
                one.current = next;
                LOG.info("settings changed under [{}]: {}", one.settings.prefix(), next);
            }
        } catch (BindException invalid) {
            LOG.error("setting is invalid, the previous value stays in effect {}", describe(invalid));
        } catch (RuntimeException refused) {
            LOG.error(
                    "settings were rejected, the previous values stay in effect {}: {}",
                    source.stream().filter(one.settings::covers).toList(),
                    refused.getMessage());
        }
    }

    private <T> T bind(DynamicSettings<T> settings, ConfigurationPropertySource dynamic) {
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        sources.add(dynamic.filter(settings::covers));
        ConfigurationPropertySources.get(environment).forEach(sources::add);
        return new Binder(sources, new PropertySourcesPlaceholdersResolver(environment))
                .bindOrCreate(settings.prefix(), Bindable.of(settings.type()));
    }

    private static String describe(BindException invalid) {
        ConfigurationProperty property = invalid.getProperty();
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(invalid);
        return property == null
                ? "[" + invalid.getName() + "]: " + cause.getMessage()
                : "[" + property.getName() + "] [" + property.getValue() + "]: " + cause.getMessage();
    }

    private Map<String, String> levels(MapConfigurationPropertySource source) {
        Map<String, String> levels = new HashMap<>();
        ConfigurationPropertyName root = ConfigurationPropertyName.of(DynamicSettings.LOG_LEVELS);
        source.stream().filter(root::isAncestorOf).forEach(name -> {
            String logger = name.subName(root.getNumberOfElements()).toString();
            levels.put(logger, Objects.toString(value(source, name)));
        });
        return levels;
    }

    private static void warnAboutStaticSettings(
            MapConfigurationPropertySource source, MapConfigurationPropertySource before) {
        source.stream()
                .filter(name -> !DynamicSettings.isDynamic(name))
                .filter(name -> !Objects.equals(value(source, name), value(before, name)))
                .forEach(name -> LOG.warn(
                        "setting is not dynamic, set it in the service's own configuration and restart [{}]", name));
    }

    private static @Nullable Object value(MapConfigurationPropertySource source, ConfigurationPropertyName name) {
        ConfigurationProperty property = source.getConfigurationProperty(name);
        return property == null ? null : property.getValue();
    }

    /** Sets log levels. A logger that is removed from the configuration gets its original level back. */
    private static final class LogLevels {
        private static final String ROOT = "root";

        private final LoggingSystem system;
        /** The original levels of the changed loggers; null if a logger had no level of its own. */
        private final Map<String, @Nullable LogLevel> originalLevels = new HashMap<>();

        LogLevels(LoggingSystem system) {
            this.system = system;
        }

        void set(Map<String, String> levels) {
            originalLevels.entrySet().removeIf(logger -> {
                boolean removed = !levels.containsKey(logger.getKey());
                if (removed) {
                    system.setLogLevel(name(logger.getKey()), logger.getValue());
                }
                return removed;
            });
            levels.forEach(this::set);
        }

        private void set(String logger, String level) {
            try {
                LogLevel wanted = LogLevel.valueOf(level.strip().toUpperCase(Locale.ROOT));
                String name = name(logger);
                if (!originalLevels.containsKey(logger)) {
                    originalLevels.put(logger, levelOf(name));
                }
                system.setLogLevel(name, wanted);
            } catch (IllegalArgumentException unknown) {
                LOG.error(
                        "setting is invalid, the previous value stays in effect [logging.level.{}] [{}]",
                        logger,
                        level);
            }
        }

        private static String name(String logger) {
            return logger.equalsIgnoreCase(ROOT) ? LoggingSystem.ROOT_LOGGER_NAME : logger;
        }

        private @Nullable LogLevel levelOf(String name) {
            LoggerConfiguration configuration = system.getLoggerConfiguration(name);
            return configuration == null ? null : configuration.getConfiguredLevel();
        }
    }
}
