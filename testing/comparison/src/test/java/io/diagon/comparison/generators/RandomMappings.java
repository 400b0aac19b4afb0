package io.diagon.comparison.generators;

import com.google.common.base.Preconditions;
import io.diagon.index.FieldDeclaration;
import io.diagon.index.FieldDeclarations;
import io.diagon.index.FieldParameter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * One random mapping, and documents for it. The types and their parameters come from {@link FieldDeclarations}, so new
 * ones are drawn too. Some mappings contradict themselves, and both servers must refuse them.
 */
public final class RandomMappings extends RandomParts {
    /** OpenSearch has the first three in plugins. The others have fixed places, or generators of their own. */
    private static final Set<String> NOT_DRAWN = Set.of(
            "semantic", "knn_vector", "icu_collation_keyword", "object", "nested", "alias", "percolator", "join");

    private static final List<String> TYPES = FieldDeclarations.ALL.stream()
            .map(FieldDeclaration::name)
            .filter(name -> !NOT_DRAWN.contains(name))
            .toList();
    private static final List<String> STRINGS = List.of("text", "text", "keyword");
    private static final List<String> ANALYZERS = List.of("standard", "whitespace", "english", "keyword");

    private final RandomFieldValues values;
    /** The types of the values that documents have, by path. */
    private final SortedMap<String, String> types = new TreeMap<>();

    private final Map<String, Object> mapping;
    /** Whether documents have single values and no nulls, which OpenSearch needs for some mappings. */
    private final boolean hasPlainValues;

    public RandomMappings(RandomSource random) {
        super(random);
        values = new RandomFieldValues(random);
        hasPlainValues = random.nextInt(3) == 0;
        Map<String, Object> properties = properties("", "a", "b", "c", "d");
        properties.put("all", field(one(STRINGS), false));
        properties.put("alias", Map.of("type", "alias", "path", one(List.of("a", "b", "all"))));
        properties.put("query", Map.of("type", "percolator"));
        properties.put(
                "o", field(one(List.of("object", "nested")), false).putPOJO("properties", properties("o.", "e")));
        if (!random.avoids("own-values-of-copy-targets")) {
            types.put("all", "text");
        }
        List<?> templates = List.of(template("new_x"), template("o.new_y"));
        boolean losesArrays = !hasPlainValues
                && json(templates).contains("match_mapping_type")
                && random.avoids("arrays-for-typed-templates");
        mapping = some(
                6,
                Map.of("properties", properties, "dynamic_templates", templates),
                p(
                        "dynamic",
                        () -> one(List.of(
                                "false",
                                takesAnyParameter() ? "strict_allow_templates" : "true",
                                losesArrays ? "true" : "false_allow_templates"))),
                p("date_detection", () -> false),
                p("numeric_detection", () -> true),
                p("dynamic_date_formats", () -> List.of("yyyy-MM-dd")),
                p("_source", () -> one(List.of(Map.of("enabled", false), Map.of("excludes", List.of("a", "o.e"))))));
    }

    private boolean takesAnyParameter() {
        return hasPlainValues || !random.avoids("odd-values-in-documents");
    }

    /** The body that creates the index. */
    public String index() {
        return json(Map.of("settings", Map.of("number_of_replicas", 0, "refresh_interval", -1), "mappings", mapping));
    }

    /** Has some of the mapped fields, and some for the dynamic templates. */
    public String document() {
        Map<String, Object> document = members("");
        if (random.nextBoolean()) {
            document.put(
                    "o",
                    hasPlainValues || random.nextBoolean() ? members("o.") : List.of(members("o."), members("o.")));
        }
        return json(document);
    }

    private Map<String, Object> members(String prefix) {
        Map<String, Object> members = new HashMap<>();
        types.forEach((path, type) -> {
            if (path.lastIndexOf('.') + 1 == prefix.length() && random.nextInt(3) > 0) {
                members.put(
                        path.substring(prefix.length()), hasPlainValues ? values.next(type) : values.inDocument(type));
            }
        });
        return members;
    }

    private Map<String, Object> properties(String prefix, String... names) {
        Map<String, Object> properties = new HashMap<>();
        for (String name : names) {
            properties.put(name, field(drawType(prefix + name), true));
        }
        return properties;
    }

    private String drawType(String path) {
        return types.computeIfAbsent(path, _ -> one(random.nextInt(3) == 0 ? STRINGS : TYPES));
    }

    private Map<String, Object> template(String path) {
        String type = drawType(path);
        String name = path.substring(path.indexOf('.') + 1);
        Map<String, Object> template = some(
                8,
                one(List.of(
                        Map.of("match", "*" + name.substring(1)),
                        Map.of("path_match", path),
                        Map.of("match", "^.+" + name.substring(2), "match_pattern", "regex"))),
                p("match_mapping_type", () -> one(List.of("*", "string", "long", "double", "date", "boolean"))),
                p("unmatch", () -> "new_y"),
                p("path_unmatch", () -> "o.*"));
        boolean isMisplaced = type.equals("version") && path.contains(".") && random.avoids("new-versions-in-objects");
        boolean isTyped = (random.nextInt(4) > 0 && !isMisplaced) || !RandomFieldValues.isScalar(type);
        template.put(
                "mapping",
                isTyped
                        ? templateField(type)
                        : some(
                                2,
                                Map.of("store", true),
                                p("type", () -> "{dynamic_type}"),
                                p("copy_to", () -> takesAnyParameter() ? "copy_{name}" : "all")));
        return Map.of(name, template);
    }

    private ObjectNode templateField(String type) {
        ObjectNode field = field(type, true);
        return mayContradict(field) && random.avoids("invalid-dynamic-templates") ? templateField(type) : field;
    }

    private static boolean mayContradict(JsonNode field) {
        String text = field.toString();
        return (text.matches(".*(\"index\"|\"docs|freqs).*") && text.matches(".*(index_p|_gap|fielddata\").*"))
                || text.matches(".*match_only_text.*(norms|index_options).*|.*search_as_you_type.*doc_values.*");
    }

    private ObjectNode field(String type, boolean mayCopy) {
        FieldDeclaration declared = FieldDeclarations.find(type).orElseThrow();
        ObjectNode field = ((ObjectNode) parse("{" + declared.required() + "}")).put("type", type);
        declared.parameters().forEach((name, parameter) -> {
            boolean isCommon = parameter == FieldParameter.STORE || parameter == FieldParameter.COPY_TO;
            if (random.nextInt(isCommon ? 2 : 6) == 0 && (mayCopy || parameter != FieldParameter.COPY_TO)) {
                List<?> choices = choices(type, parameter);
                if (!choices.isEmpty()) {
                    field.set(name, parse(json(one(choices))));
                }
            }
        });
        avoidDifferences(type, field);
        return mayContradict(field) && random.nextInt(3) > 0 ? field(type, mayCopy) : field;
    }

    private void avoidDifferences(String type, ObjectNode field) {
        if ((field.has("use_similarity") || type.equals("match_only_text")) && random.avoids("boosts-of-mappings")) {
            field.remove("boost");
        }
        if (field.has("index") && random.avoids("odd-values-in-documents")) {
            field.remove("term_vector");
        }

        if (type.matches("scaled_float|unsigned_long|geo_point") && random.avoids("unlisted-malformed-values")) {
            field.remove("ignore_malformed");
        }
        if (type.equals("version") && random.avoids("multi-fields-of-versions")) {
            field.remove("fields");
        }
        if (type.equals("geo_point") && random.avoids("points-without-an-index")) {
            field.remove("index");
        }
        if (type.equals("binary") && random.avoids("copies-of-binaries")) {
            field.remove(List.of("copy_to", "fields"));
        }
        if (field.has("include_in_parent") && random.avoids("redundant-includes")) {
            field.remove("include_in_root");
        }
        if (type.equals("nested") && random.avoids("nested-without-objects")) {
            field.remove("disable_objects");
        }
    }

    private List<?> choices(String type, FieldParameter parameter) {
        boolean isScalar = RandomFieldValues.isScalar(type) && (takesAnyParameter() || !type.equals("completion"));

        return switch (parameter) {
            case FIELDS -> isScalar ? List.of(Map.of("sub", field(one(STRINGS), false))) : List.of();
            case COPY_TO ->
                isScalar
                        ? List.of("all", takesAnyParameter() && STRINGS.contains(type) ? List.of("all", "copy") : "all")
                        : List.of();
            case NULL_VALUE -> List.of(type.equals("token_count") ? 2 : values.next(type));
            case ANALYZER, SEARCH_ANALYZER, SEARCH_QUOTE_ANALYZER -> ANALYZERS;
            case TERM_VECTOR -> List.of("yes", "with_positions", "with_offsets", "with_positions_offsets");
            case INDEX_OPTIONS ->
                type.equals("keyword") ? List.of("docs", "freqs") : List.of("docs", "freqs", "positions", "offsets");
            case NORMS, COERCE, SKIP_LIST, ENABLE_POSITION_INCREMENTS -> List.of(true, false);
            case DISABLE_OBJECTS, INCLUDE_IN_PARENT, INCLUDE_IN_ROOT -> List.of(takesAnyParameter());
            case INDEX -> List.of(type.equals("search_as_you_type") && random.avoids("odd-values-in-documents"));
            case IGNORE_ABOVE -> List.of(3, 8);
            case FORMAT -> List.of("yyyy-MM-dd||strict_date_time", "date_optional_time||epoch_second");
            case FIELDDATA_FREQUENCY_FILTER ->
                List.of(Map.of("min", 2), Map.of("max", 0.5), Map.of("min", 0.4, "min_segment_size", 5));
            case CONTEXTS -> List.of(List.of(Map.of("name", "kind", "type", "category", "path", "all")));
            case TYPE, VALUE -> List.of(); // each field has them already
            case TREE -> List.of("geohash", "quadtree");
            case PRECISION -> List.of("50km");
            case TREE_LEVELS -> List.of(4);
            case DISTANCE_ERROR_PCT -> List.of(0.1);
            case STRATEGY -> List.of("recursive");
            case POINTS_ONLY -> List.of(true, false);
            default -> {
                Preconditions.checkState(!parameter.examples().isEmpty(), "no values to draw for %s", parameter);
                yield parameter.examples().stream().map(RandomMappings::parse).toList();
            }
        };
    }

    private static JsonNode parse(String json) {
        return JsonMapper.shared().readTree(json);
    }
}
