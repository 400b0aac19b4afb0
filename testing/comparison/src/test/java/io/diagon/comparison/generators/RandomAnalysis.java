package io.diagon.comparison.generators;

import io.diagon.testing.WorldTexts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;

/** Random {@code _analyze} requests and analysis settings, from the components in {@code components.yaml}. */
public final class RandomAnalysis extends RandomParts {
    /** By kind, type and parameter: the values. */
    private static final Map<String, Map<String, Map<String, List<Object>>>> COMPONENTS = read();

    public RandomAnalysis(RandomSource random) {
        super(random);
    }

    private static Map<String, Map<String, Map<String, List<Object>>>> read() {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(1000);
        Map<String, Map<String, Map<String, List<Object>>>> file =
                new Yaml(options).load(RandomAnalysis.class.getResourceAsStream("components.yaml"));
        Map<String, Map<String, Map<String, List<Object>>>> byKind = new HashMap<>();
        for (String kind : List.of("analyzer", "tokenizer", "char_filter", "filter")) {
            byKind.put(kind, new TreeMap<>());
            file.get(kind)
                    .forEach((types, parameters) -> Stream.of(types.split(", "))
                            .forEach(type -> byKind.get(kind).put(type, parameters)));
        }
        return byKind;
    }

    public static List<String> types(String kind) {
        return List.copyOf(COMPONENTS.get(kind).keySet());
    }

    /** A request with this component, and otherwise a plain chain. An analyzer is the built-in one. */
    public String alone(String kind, String type) {
        Map<String, Object> request = new HashMap<>(Map.of("text", texts()));
        if (!kind.equals("analyzer")) {
            request.put("tokenizer", one(List.of("standard", "whitespace")));
        }
        request.put(
                kind,
                kind.equals("analyzer")
                        ? type
                        : kind.equals("tokenizer") ? component(kind, type) : List.of(component(kind, type)));
        return json(request);
    }

    public String chain() {
        return json(some(
                8,
                Map.of(
                        "text",
                        texts(),
                        "tokenizer",
                        component("tokenizer"),
                        "char_filter",
                        components("char_filter", 2),
                        "filter",
                        components("filter", 4)),
                p("explain", () -> true)));
    }

    /** The settings of an index with the analyzer {@code a}. */
    public String index(String type) {
        Map<String, Object> analysis = new HashMap<>();
        Map<String, Object> analyzer = type.equals("custom") ? new HashMap<>() : definition("analyzer", type);
        if (type.equals("custom")) {
            analyzer.put(
                    "tokenizer",
                    define("tokenizer", List.of(component("tokenizer")), analysis)
                            .getFirst());
            analyzer.put("char_filter", define("char_filter", components("char_filter", 2), analysis));
            analyzer.put("filter", define("filter", components("filter", 4), analysis));
        }
        analysis.put("analyzer", Map.of("a", some(4, analyzer, p("position_increment_gap", () -> 7))));
        return json(Map.of("settings", Map.of("number_of_replicas", 0, "analysis", analysis)));
    }

    public String requestToIndex() {
        return json(some(8, Map.of("analyzer", "a", "text", texts()), p("explain", () -> true)));
    }

    /** Adds the definitions to the settings, and returns the names of all components. */
    private static List<String> define(String kind, List<Object> components, Map<String, Object> analysis) {
        Map<String, Object> defined = new HashMap<>();
        List<String> names = new ArrayList<>();
        for (Object component : components) {
            names.add(component instanceof String name ? name : "own" + names.size());
            if (!(component instanceof String)) {
                defined.put(names.getLast(), component);
                analysis.put(kind, defined);
            }
        }
        return names;
    }

    private List<String> texts() {
        return Stream.generate(() -> random.nextInt(20) == 0
                        ? WorldTexts.codePoints(
                                random.nextInt(random.nextBoolean() ? 0x20000 : Character.MAX_CODE_POINT), 64, "?")
                        : WorldTexts.next(random) + one(List.of("", "", " The quick fox runs", " wi fi")))
                .limit(random.nextInt(1, 4))
                .toList();
    }

    private List<Object> components(String kind, int bound) {
        return Stream.generate(() -> component(kind))
                .limit(random.nextInt(bound))
                .toList();
    }

    private Object component(String kind) {
        return component(kind, one(types(kind)));
    }

    private Object component(String kind, String type) {
        Map<String, Object> definition = definition(kind, type);
        return definition.size() == 1 && random.nextBoolean() ? type : definition;
    }

    private Map<String, Object> definition(String kind, String type) {
        Map<String, Object> definition = new HashMap<>(Map.of("type", type));
        COMPONENTS.get(kind).get(type).forEach((name, values) -> {
            if (name.endsWith("!") ? random.nextInt(20) > 0 : random.nextInt(3) == 0) {
                definition.put(name.replace("!", ""), one(values));
            }
        });
        return definition;
    }
}
