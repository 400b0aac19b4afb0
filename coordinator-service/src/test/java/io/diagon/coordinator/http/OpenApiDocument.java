package io.diagon.coordinator.http;

import io.diagon.coordinator.core.access.Action;
import io.diagon.dsl.aggregation.AggregationParser;
import io.diagon.dsl.declaration.Declaration;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.query.QueryParser;
import io.diagon.index.FieldDeclarations;
import io.diagon.index.FieldParameter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes the routes and the declared types as OpenAPI 3.0. Each operation and schema is one line of JSON in YAML. */
final class OpenApiDocument {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String SCHEMAS = "#/components/schemas/";

    private static final String TEMPLATE = """
            # Generated from the code by `make generate`.
            openapi: 3.0.3
            info:
              title: Diagon Search
              version: "1"
              description: All routes. Searches and mappings have schemas; other bodies and responses are any JSON.
            servers: [{url: "http://localhost:9200"}]
            security: [{}, {basic: []}, {bearer: []}]
            paths:
            %s
            components:
              securitySchemes:
                basic: {type: http, scheme: basic}
                bearer: {type: http, scheme: bearer}
              parameters:
                FilterPath: {name: filter_path, in: query, schema: {type: string}}
              responses:
                Answer: {description: As in OpenSearch, content: {application/json: {schema: {}}}}
              schemas:
                Search:
                  type: object
                  additionalProperties: true
                  properties:
                    query: {$ref: "#/components/schemas/Query"}
                    post_filter: {$ref: "#/components/schemas/Query"}
                    aggs: {type: object, additionalProperties: {$ref: "#/components/schemas/Aggregation"}}
                    from: {type: integer}
                    size: {type: integer}
                Mapping:
                  type: object
                  additionalProperties: true
                  properties:
                    properties: {type: object, additionalProperties: {$ref: "#/components/schemas/FieldMapping"}}
                NewIndex:
                  type: object
                  properties:
                    mappings: {$ref: "#/components/schemas/Mapping"}
                    settings: {type: object, additionalProperties: true}
                    aliases: {type: object, additionalProperties: true}
            %s
            """;

    private OpenApiDocument() {}

    static String of(RestRoutes routes) {
        // Paths that differ only in the names of their variables are one path in OpenAPI.
        Map<String, List<RestRoute>> byPath = routes.all().stream()
                .filter(route ->
                        route.action() != Action.UNSUPPORTED && !route.path().contains("**"))
                .sorted(Comparator.comparing(RestRoute::method))
                .collect(Collectors.groupingBy(
                        route -> route.path().replaceAll("\\{\\w+}", "{}"), TreeMap::new, Collectors.toList()));
        List<String> paths = new ArrayList<>();
        byPath.values().forEach(same -> {
            paths.add("  " + same.getFirst().path() + ":");
            same.forEach(route -> paths.add("    " + method(route) + ": " + operation(route, same.getFirst())));
        });
        Map<String, JsonNode> schemas = new TreeMap<>();
        addTypes("Query", QueryParser.types(), schemas);
        addTypes("Aggregation", AggregationParser.types(), schemas)
                .set("aggs", mapOf(reference("Aggregation")))
                .set("meta", type("object"));
        schemas.put("FieldMapping", field());
        return TEMPLATE.formatted(
                String.join("\n", paths),
                schemas.entrySet().stream()
                        .map(schema -> "    " + schema.getKey() + ": " + schema.getValue())
                        .collect(Collectors.joining("\n")));
    }

    private static String method(RestRoute route) {
        return route.method().name().toLowerCase(Locale.ROOT);
    }

    /** @param named gives the variables their names */
    private static ObjectNode operation(RestRoute route, RestRoute named) {
        ObjectNode operation = JSON.createObjectNode()
                .put("operationId", method(route) + camelCase(named.path().replace("{", "by_")));
        ArrayNode parameters = operation.putArray("parameters");
        named.variables()
                .forEach(name -> parameters
                        .addObject()
                        .put("name", name)
                        .put("in", "path")
                        .put("required", true)
                        .set("schema", type("string")));
        new TreeMap<>(route.parameters()).forEach((name, parameter) -> {
            if (parameter.whyNoEffect().isEmpty() && !named.variables().contains(name)) {
                parameters.addObject().put("name", name).put("in", "query").set("schema", type(parameter.type()));
            }
        });
        parameters.addObject().put("$ref", "#/components/parameters/FilterPath");
        if (route.method() != RestMethod.GET
                && route.method() != RestMethod.HEAD
                && route.method() != RestMethod.DELETE) {
            addBody(route, operation.putObject("requestBody").putObject("content"));
        }
        operation.putObject("responses").putObject("default").put("$ref", "#/components/responses/Answer");
        return operation;
    }

    private static void addBody(RestRoute route, ObjectNode content) {
        String path = route.path();
        if (path.matches(".*/(_bulk|_msearch(/template)?)")) {
            content.putObject("application/x-ndjson").set("schema", type("string"));
            return;
        }
        String schema = path.matches("(/\\{index})?/_search")
                ? "Search"
                : path.endsWith("/_mapping") ? "Mapping" : path.equals("/{index}") ? "NewIndex" : "";
        content.putObject("application/json")
                .set("schema", schema.isEmpty() ? JSON.createObjectNode() : reference(schema));
    }

    /** Returns the properties of the schema that has all types. */
    private static ObjectNode addTypes(
            String kind, Collection<? extends Declaration> types, Map<String, JsonNode> schemas) {
        ObjectNode all = type("object");
        schemas.put(kind, all);
        for (Declaration declared : types) {
            // Some members are named after a field.
            ObjectNode schema = type("object").put("additionalProperties", true);
            declared.members().stream()
                    .filter(member -> !member.type().description().startsWith("the same as"))
                    .forEach(member -> schema.withObjectProperty("properties").set(member.name(), schemaOf(member)));
            // A generated client would give both members of these pairs one name.
            Map.of("value_type", "valueType", "name", "_name").forEach((kept, twin) -> {
                if (schema.path("properties").has(kept)) {
                    schema.withObjectProperty("properties").remove(twin);
                }
            });
            String name = camelCase(declared.name()) + kind;
            schemas.put(name, schema);
            all.withObjectProperty("properties")
                    .set(declared.name(), declared.isOnField() ? mapOf(reference(name)) : reference(name));
        }
        return all.withObjectProperty("properties");
    }

    /** A member with several forms takes any value. */
    private static ObjectNode schemaOf(Members.Member member) {
        String values = member.type().description();
        return switch (values.replaceAll("^span | from \\d$", "")) {
            case "boolean", "number" -> type(values);
            case "integer" -> type("integer");
            case "text", "field", "analyzer", "choice", "time zone" -> type("string");
            case "query" -> reference("Query");
            case "query, or an array", "queries" -> type("array").set("items", reference("Query"));
            default -> JSON.createObjectNode().put("description", values);
        };
    }

    private static ObjectNode field() {
        ObjectNode field = type("object");
        ObjectNode parameters = field.putObject("properties");
        Stream.of(FieldParameter.values()).forEach(parameter -> parameters.putObject(parameter.key()));
        ArrayNode names = parameters.putObject("type").put("type", "string").putArray("enum");
        FieldDeclarations.ALL.forEach(type -> names.add(type.name()));
        parameters.set("fields", mapOf(reference("FieldMapping"))).set("properties", mapOf(reference("FieldMapping")));
        return field;
    }

    private static ObjectNode type(String name) {
        return JSON.createObjectNode().put("type", name);
    }

    private static ObjectNode reference(String schema) {
        return JSON.createObjectNode().put("$ref", SCHEMAS + schema);
    }

    private static ObjectNode mapOf(JsonNode values) {
        return type("object").set("additionalProperties", values);
    }

    private static String camelCase(String words) {
        return Pattern.compile("[a-z0-9]+")
                .matcher(words)
                .results()
                .map(word -> Character.toUpperCase(word.group().charAt(0))
                        + word.group().substring(1))
                .collect(Collectors.joining());
    }
}
