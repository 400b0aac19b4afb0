package io.diagon.ingest.processors;

import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.ingest.processors.UserAgentPatterns.Product;
import io.diagon.ingest.processors.UserAgentPatterns.UserAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The {@code user_agent} processor. */
final class UserAgents {
    private static final List<String> PROPERTIES = List.of(
            "NAME",
            "MAJOR",
            "MINOR",
            "PATCH",
            "OS",
            "OS_NAME",
            "OS_MAJOR",
            "OS_MINOR",
            "DEVICE",
            "BUILD",
            "ORIGINAL",
            "VERSION");

    private static final List<String> VERSION_PARTS = List.of("MAJOR", "MINOR", "PATCH", "BUILD");
    private static final String BUILT_IN = "_default_";

    private final @Nullable Path directory;
    private final Map<Path, UserAgentPatterns> files = new ConcurrentHashMap<>();

    UserAgents(@Nullable Path directory) {
        this.directory = directory;
    }

    /** A file is read once. */
    private UserAgentPatterns patterns(ProcessorOptions options) {
        String name = options.text("regex_file", BUILT_IN);
        if (name.equals(BUILT_IN)) {
            return UserAgentPatterns.get();
        }
        if (directory == null || !name.matches("\\w[\\w.-]*\\.yml") || !Files.isRegularFile(directory.resolve(name))) {
            throw options.error(
                    "regex_file", "regex file [" + name + "] doesn't exist in diagon.ingest.user-agent-directory");
        }
        return files.computeIfAbsent(directory.resolve(name), UserAgentPatterns::read);
    }

    Operation parse(ProcessorOptions options) {
        Field field = Field.of(options);
        FieldPath target = FieldPath.parse(options.text("target_field", "user_agent"));
        UserAgentPatterns patterns = patterns(options);
        List<String> properties = options.texts("properties", PROPERTIES).stream()
                .map(name -> name.toUpperCase(Locale.ROOT))
                .toList();
        for (String property : properties) {
            if (!PROPERTIES.contains(property)) {
                throw options.error(
                        "properties", "illegal property value [" + property + "]. valid values are " + PROPERTIES);
            }
        }
        boolean isEcs = options.flag("ecs", true);
        return field.onText("cannot parse user-agent.", (document, text) -> {
            UserAgent agent = patterns.find(text);
            Map<String, Object> details = new LinkedHashMap<>();
            for (String property : properties) {
                if (isEcs) {
                    add(property, text, agent, details);
                } else {
                    flat(property, agent).ifPresent(value -> details.put(property.toLowerCase(Locale.ROOT), value));
                }
            }
            document.set(target, details);
        });
    }

    private static void add(String property, String text, UserAgent agent, Map<String, Object> details) {
        Product browser = agent.browser();
        Product system = agent.system();
        switch (property) {
            case "NAME" -> details.put("name", name(browser));
            case "VERSION" -> {
                if (browser != null && !browser.versions().isEmpty()) {
                    details.put("version", browser.version());
                }
            }
            case "OS" -> {
                if (system != null) {
                    Map<String, Object> os = new LinkedHashMap<>();
                    os.put("name", system.name());
                    if (!system.versions().isEmpty()) {
                        os.put("version", system.version());
                        os.put("full", system.name() + " " + system.version());
                    }
                    details.put("os", os);
                }
            }
            case "DEVICE" -> {
                Map<String, Object> device = new LinkedHashMap<>();
                device.put("name", name(agent.device()));
                details.put("device", device);
            }
            case "ORIGINAL" -> details.put("original", text);
            default -> {} // only without the common schema
        }
    }

    /** The value of a property without the common schema. */
    private static Optional<String> flat(String property, UserAgent agent) {
        Product system = agent.system();
        return switch (property) {
            case "NAME" -> Optional.of(name(agent.browser()));
            case "OS" -> Optional.of(system == null ? name(null) : (system.name() + " " + system.version()).strip());
            case "OS_NAME" -> Optional.of(name(system));
            case "DEVICE" -> Optional.of(name(agent.device()));
            case "ORIGINAL", "VERSION" -> Optional.empty();
            default ->
                Optional.ofNullable(property.startsWith("OS_") ? system : agent.browser())
                        .flatMap(product -> product.versions().stream()
                                .skip(VERSION_PARTS.indexOf(property.replace("OS_", "")))
                                .findFirst());
        };
    }

    private static String name(@Nullable Product product) {
        return product == null ? "Other" : product.name();
    }
}
