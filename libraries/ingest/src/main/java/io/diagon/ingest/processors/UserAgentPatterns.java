package io.diagon.ingest.processors;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.base.Suppliers;
import io.diagon.error.SearchException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.dataformat.yaml.YAMLFactory;

/**
 * Recognises browsers, operating systems and devices by the regular expressions of the uap-core project. Thread-safe.
 */
final class UserAgentPatterns {
    private static final String RESOURCE = "/ua_parser/regexes.yaml";
    /** Recognising an agent takes about a thousand regular expressions, so the most frequent ones are remembered. */
    private static final int MAX_CACHED = 1000;

    private static final int MAX_CACHED_LENGTH = 1024;

    /** @param versions the major version and what follows it */
    record Product(String name, List<String> versions) {
        String version() {
            return String.join(".", versions);
        }
    }

    record UserAgent(
            @Nullable Product browser,
            @Nullable Product system,
            @Nullable Product device) {}

    /** @param prefix of the keys with the parts of the version */
    private record Rule(Pattern pattern, Map<String, String> texts, String nameKey, String prefix) {
        @Nullable
        Product match(String agent) {
            Matcher matcher = pattern.matcher(agent);
            if (!matcher.find()) {
                return null;
            }
            String name = texts.get(nameKey);
            String first = group(matcher, 1);
            if (name == null) {
                name = first;
            } else if (first != null) {
                name = name.replace("$1", first);
            }
            List<String> versions = new ArrayList<>();
            for (int i = 1; i <= 4 && !prefix.isEmpty(); i++) {
                String fixed = texts.get(prefix + i + "_replacement");
                String version = fixed == null ? group(matcher, i + 1) : fixed;
                if (version == null) {
                    break;
                }
                versions.add(version);
            }
            return name == null ? null : new Product(name, versions);
        }

        private static @Nullable String group(Matcher matcher, int number) {
            return number <= matcher.groupCount() ? matcher.group(number) : null;
        }
    }

    /** Loads the expressions when the first pipeline needs them. */
    private static final Supplier<UserAgentPatterns> BUILT_IN = Suppliers.memoize(
            () -> new UserAgentPatterns(Objects.requireNonNull(UserAgentPatterns.class.getResourceAsStream(RESOURCE))));

    private final List<Rule> browsers = new ArrayList<>();
    private final List<Rule> systems = new ArrayList<>();
    private final List<Rule> devices = new ArrayList<>();
    private final Cache<String, UserAgent> cache = Caffeine.newBuilder()
            .maximumSize(MAX_CACHED)
            .executor(Runnable::run)
            .build();

    private UserAgentPatterns(InputStream in) {
        try (in;
                JsonParser yaml = new YAMLFactory().createParser(ObjectReadContext.empty(), in)) {
            for (JsonToken token = yaml.nextToken(); token != null; token = yaml.nextToken()) {
                if (token == JsonToken.START_ARRAY) {
                    read(yaml.currentName(), yaml);
                }
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static UserAgentPatterns get() {
        return BUILT_IN.get();
    }

    static UserAgentPatterns read(Path file) {
        try {
            return new UserAgentPatterns(Files.newInputStream(file));
        } catch (IOException | JacksonException | PatternSyntaxException invalid) {
            throw SearchException.invalid("the regex file is not valid [" + file.getFileName() + "]", invalid);
        }
    }

    private void read(String section, JsonParser yaml) {
        while (yaml.nextToken() == JsonToken.START_OBJECT) {
            Map<String, String> texts = new LinkedHashMap<>();
            while (yaml.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = yaml.currentName();
                yaml.nextToken();
                texts.put(name, yaml.getString());
            }
            int flags = "i".equals(texts.get("regex_flag")) ? Pattern.CASE_INSENSITIVE : 0;
            Pattern pattern = Pattern.compile(texts.getOrDefault("regex", ""), flags);
            switch (section) {
                case "user_agent_parsers" -> browsers.add(new Rule(pattern, texts, "family_replacement", "v"));
                case "os_parsers" -> systems.add(new Rule(pattern, texts, "os_replacement", "os_v"));
                case "device_parsers" -> devices.add(new Rule(pattern, texts, "device_replacement", ""));
                default -> {}
            }
        }
    }

    UserAgent find(String agent) {
        UserAgent known = cache.getIfPresent(agent);
        if (known != null) {
            return known;
        }
        UserAgent found = new UserAgent(first(browsers, agent), first(systems, agent), first(devices, agent));
        if (agent.length() <= MAX_CACHED_LENGTH) {
            cache.put(agent, found);
        }
        return found;
    }

    private static @Nullable Product first(List<Rule> rules, String agent) {
        for (Rule rule : rules) {
            Product product = rule.match(agent);
            if (product != null) {
                return product;
            }
        }
        return null;
    }
}
