package io.diagon.api.conformance;

import java.io.StringReader;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * One of OpenSearch's REST tests.
 *
 * @param id folder, file and name
 * @param steps the setup of its file, and its own steps
 */
record PublishedTest(String file, String id, List<Step> steps, List<Step> teardown) {
    private static final Pattern INTEGER = Pattern.compile("[-+]?(0|[1-9][0-9]*)");
    private static final Pattern DECIMAL = Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");

    /** OpenSearch 1.0 followed version 7.10 of Elasticsearch, whose versions some tests still name. */
    private static final int FIRST_VERSION_OF_ELASTICSEARCH = 50_000;

    /** What this package can do beyond the basic steps. Tests that need more are skipped. */
    private static final Set<String> FEATURES = Set.of(
            "headers",
            "warnings",
            "warnings_regex",
            "allowed_warnings",
            "allowed_warnings_regex",
            "node_selector",
            "default_shards",
            "embedded_stash_key",
            "stash_in_key",
            "stash_in_path",
            "stash_path_replace",
            "contains",
            "arbitrary_key",
            "close_to",
            "yaml",
            "regex",
            "gtelte",
            "match_epsilon",
            "no_xpack",
            "spi_on_classpath_jdk9");

    /** An action or an assertion, such as {@code do} or {@code match}. */
    record Step(String name, @Nullable Object argument) {}

    /** Reads the tests of a file that apply to this version of OpenSearch. */
    static List<PublishedTest> read(String file, String text, int version) {
        Map<String, List<Step>> sections = new LinkedHashMap<>();
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(true);
        for (Node document : new Yaml(options).composeAll(new StringReader(text))) {
            if (document instanceof MappingNode mapping) {
                for (NodeTuple section : mapping.getValue()) {
                    sections.put(((ScalarNode) section.getKeyNode()).getValue(), steps(section.getValueNode()));
                }
            }
        }
        List<Step> setup = sections.getOrDefault("setup", List.of());
        List<Step> teardown = sections.getOrDefault("teardown", List.of());
        sections.remove("setup");
        sections.remove("teardown");
        List<PublishedTest> tests = new ArrayList<>();
        sections.forEach((name, own) -> {
            List<Step> steps = new ArrayList<>(setup);
            steps.addAll(own);
            if (steps.stream().noneMatch(step -> step.name.equals("skip") && isSkipped(step.argument, version))) {
                steps.removeIf(step -> step.name.equals("skip"));
                tests.add(new PublishedTest(file, file + "/" + name, steps, teardown));
            }
        });
        return tests;
    }

    private static List<Step> steps(Node node) {
        List<Step> steps = new ArrayList<>();
        if (node instanceof SequenceNode list) {
            for (Node item : list.getValue()) {
                for (NodeTuple step : ((MappingNode) item).getValue()) {
                    steps.add(new Step(((ScalarNode) step.getKeyNode()).getValue(), value(step.getValueNode())));
                }
            }
        }
        return steps;
    }

    /** Reads plain scalars as JSON does: YAML has more spellings of booleans, and dates. */
    private static @Nullable Object value(Node node) {
        return switch (node) {
            case MappingNode mapping -> {
                Map<String, @Nullable Object> members = new LinkedHashMap<>();
                mapping.getValue()
                        .forEach(member -> members.put(
                                ((ScalarNode) member.getKeyNode()).getValue(), value(member.getValueNode())));
                yield members;
            }
            case SequenceNode list -> {
                List<@Nullable Object> elements = new ArrayList<>();
                list.getValue().forEach(element -> elements.add(value(element)));
                yield elements;
            }
            case ScalarNode scalar ->
                scalar.getScalarStyle() == ScalarStyle.PLAIN ? plain(scalar.getValue()) : scalar.getValue();
            default -> throw new IllegalStateException("unexpected " + node);
        };
    }

    private static @Nullable Object plain(String text) {
        return switch (text) {
            case "", "~", "null" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> {
                if (INTEGER.matcher(text).matches()) {
                    yield text.length() < 19 ? (Object) Long.valueOf(text) : new BigInteger(text);
                }
                yield DECIMAL.matcher(text).matches() ? (Object) new Decimal(text) : text;
            }
        };
    }

    /** A decimal number that is sent as it was written. */
    static final class Decimal extends Number {
        private final String text;

        Decimal(String text) {
            this.text = text;
        }

        @Override
        public double doubleValue() {
            return Double.parseDouble(text);
        }

        @Override
        public int intValue() {
            return (int) doubleValue();
        }

        @Override
        public long longValue() {
            return (long) doubleValue();
        }

        @Override
        public float floatValue() {
            return (float) doubleValue();
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** @param version such as 30800 for 3.8.0 */
    private static boolean isSkipped(@Nullable Object condition, int version) {
        if (!(condition instanceof Map<?, ?> skip)) {
            return false;
        }
        Object features = skip.get("features");
        List<?> needed = features instanceof List<?> list
                ? list
                : features == null ? List.of() : List.of(features.toString().split(" *, *"));
        if (!FEATURES.containsAll(needed)) {
            return true;
        }
        Object versions = skip.get("version");
        if (versions == null) {
            return false;
        }
        if (versions.toString().trim().equals("all")) {
            return true;
        }
        for (String range : versions.toString().split(",")) {
            String[] bounds = range.split("-", -1);
            String last = bounds.length > 1 ? bounds[1].trim() : "";
            if (number(bounds[0].trim(), 0) <= version && version <= number(last, Integer.MAX_VALUE)) {
                return true;
            }
        }
        return false;
    }

    private static int number(String version, int otherwise) {
        if (version.isEmpty()) {
            return otherwise;
        }
        String[] parts = version.split("\\.");
        int number = 0;
        for (int i = 0; i < 3; i++) {
            number = number * 100 + (i < parts.length ? Integer.parseInt(parts[i]) : 0);
        }
        return number < FIRST_VERSION_OF_ELASTICSEARCH ? number : number / 100;
    }
}
