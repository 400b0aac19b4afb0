package io.diagon.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.StandardEnvironment;

class ConfigMapWatcherTest {
    private static final String PATH = "/api/v1/namespaces/search/configmaps/diagon-dynamic";

    private final FakeApiServer server = new FakeApiServer();
    private final ConfigMapWatcher watcher = new ConfigMapWatcher(
            KubernetesApi.starting(server.url()), new StandardEnvironment(), "diagon-dynamic", "search", values -> {});

    ConfigMapWatcherTest() throws IOException {}

    @AfterEach
    void stop() {
        watcher.close();
        server.close();
    }

    @Test
    void readsTheYamlOfAConfigMap() {
        server.putConfigMap(
                "search", "diagon-dynamic", "diagon:\n  search:\n    timeout: 5s\nlogging.level.root: debug\n");

        assertThat(watcher.read())
                .containsEntry("diagon.search.timeout", "5s")
                .containsEntry("logging.level.root", "debug");
    }

    @Test
    void supportsNamesWithDotsInBrackets() {
        server.putConfigMap(
                "search", "diagon-dynamic", "diagon:\n  settings:\n    '[cluster.routing.allocation.enable]': none\n");
        AtomicReference<Masters> live = new AtomicReference<>();
        StandardEnvironment environment = new StandardEnvironment();
        DynamicConfiguration configuration = new DynamicConfiguration(
                environment,
                LoggingSystem.get(getClass().getClassLoader()),
                List.of(new DynamicSettings<>("diagon", Masters.class, List.of("diagon.settings"), live::set)));

        configuration.apply(watcher.read());

        assertThat(live.get().settings()).containsOnly(Map.entry("cluster.routing.allocation.enable", "none"));
    }

    record Masters(@DefaultValue Map<String, String> settings) {}

    @Test
    void aMissingConfigMapHasNoValues() {
        assertThat(watcher.read()).isEmpty();
    }

    @Test
    void anEmptyFileHasNoValues() {
        server.putConfigMap("search", "diagon-dynamic", "");

        assertThat(watcher.read()).isEmpty();
    }

    @Test
    void failsIfReadingTheConfigMapIsForbidden() {
        server.forbid(PATH);

        assertThatThrownBy(watcher::read).isInstanceOf(RuntimeException.class);
    }

    @Test
    void failsOnInvalidYaml() {
        server.putConfigMap("search", "diagon-dynamic", "diagon: [unclosed");

        assertThatThrownBy(watcher::read).isInstanceOf(RuntimeException.class);
    }
}
