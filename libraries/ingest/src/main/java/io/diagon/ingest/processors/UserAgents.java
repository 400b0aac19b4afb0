package io.diagon.ingest.processors;

import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.ingest.processors.UserAgentPatterns.Product;
import io.diagon.ingest.processors.UserAgentPatterns.UserAgent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code user_agent} processor. */
final class UserAgents {
    private static final List<String> PROPERTIES = List.of("NAME", "OS", "DEVICE", "ORIGINAL", "VERSION");
    private static final String BUILT_IN = "_default_";

    private UserAgents() {}

    static Operation parse(ProcessorOptions options) {
        Field field = Field.of(options);
        FieldPath target = FieldPath.parse(options.text("target_field", "user_agent"));
        String file = options.text("regex_file", BUILT_IN);
        if (!file.equals(BUILT_IN)) {
            throw options.error("regex_file", "regex file [" + file + "] doesn't exist (has to exist at node startup)");
        }
        List<String> given = options.optionalTexts("properties");
        List<String> properties = given == null
                ? PROPERTIES
                : given.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList();
        for (String property : properties) {
            if (!PROPERTIES.contains(property)) {
                throw options.error(
                        "properties", "illegal property value [" + property + "]. valid values are " + PROPERTIES);
            }
        }
        if (!options.flag("ecs", true)) {
            throw options.error("ecs", "only the common schema is supported");
        }
        UserAgentPatterns patterns = UserAgentPatterns.get();
        return document -> {
            String text = field.text(document, "cannot parse user-agent.");
            if (text != null) {
                UserAgent agent = patterns.find(text);
                Map<String, Object> details = new LinkedHashMap<>();
                properties.forEach(property -> add(property, text, agent, details));
                document.set(target, details);
            }
        };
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
            default -> details.put("original", text);
        }
    }

    private static String name(@Nullable Product product) {
        return product == null ? "Other" : product.name();
    }
}
