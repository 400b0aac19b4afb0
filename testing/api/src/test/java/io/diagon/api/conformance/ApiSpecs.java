package io.diagon.api.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** OpenSearch's specification of its REST API: the method and the path of each API. */
final class ApiSpecs {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final String FOLDER = "rest-api-spec/";

    private final Map<String, JsonNode> apis = new LinkedHashMap<>();
    private final List<PublishedTest> tests = new ArrayList<>();

    /** An HTTP request without its body. */
    record Request(String method, String path) {}

    /**
     * Reads the specification and the tests in the jar {@code org.opensearch:rest-api-spec}.
     *
     * @param version such as 30800 for 3.8.0
     */
    static ApiSpecs read(int version) {
        ApiSpecs specs = new ApiSpecs();
        try {
            Path jar = Path.of(Objects.requireNonNull(
                            ApiSpecs.class.getClassLoader().getResource(FOLDER + "api/_common.json"),
                            "the jar org.opensearch:rest-api-spec")
                    .toURI()
                    .getSchemeSpecificPart()
                    .replaceAll("^file:|!.*$", ""));
            try (FileSystem files = FileSystems.newFileSystem(jar);
                    Stream<Path> tree = Files.walk(files.getPath(FOLDER))) {
                for (Path path : tree.sorted().toList()) {
                    String name = path.toString();
                    if (name.endsWith(".json") && !name.endsWith("_common.json")) {
                        JSON.readTree(Files.readString(path)).properties().stream()
                                .filter(api -> api.getValue().has("url"))
                                .forEach(api -> specs.apis.put(api.getKey(), api.getValue()));
                    } else if (name.endsWith(".yml")) {
                        specs.tests.addAll(PublishedTest.read(
                                name.substring(name.indexOf("/test/") + 6), Files.readString(path), version));
                    }
                }
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        } catch (URISyntaxException impossible) {
            throw new IllegalStateException(impossible);
        }
        return specs;
    }

    List<PublishedTest> tests() {
        return tests;
    }

    /**
     * The request of an API with these parameters. The longest path whose parts are given is taken; the other
     * parameters are added as a query.
     *
     * @param hasBody requests with a body are sent by POST where the API allows it
     */
    Request request(String api, Map<String, String> parameters, boolean hasBody) {
        JsonNode spec = apis.get(api);
        if (spec == null) {
            throw new AssertionError("there is no API " + api);
        }
        JsonNode best = null;
        int most = -1;
        for (JsonNode path : spec.at("/url/paths")) {
            List<String> parts = parts(path);
            boolean isDeprecated = path.has("deprecated");
            if (parameters.keySet().containsAll(parts)
                    && (parts.size() > most
                            || (parts.size() == most && best != null && best.has("deprecated") && !isDeprecated))) {
                best = path;
                most = parts.size();
            }
        }
        if (best == null) {
            throw new AssertionError("no path of " + api + " has only the parts " + parameters.keySet());
        }
        List<String> parts = parts(best);
        String path = best.get("path").asString();
        for (String part : parts) {
            path = path.replace("{" + part + "}", encoded(parameters.get(part)));
        }
        String query = parameters.entrySet().stream()
                .filter(parameter -> !parts.contains(parameter.getKey()))
                .map(parameter -> parameter.getKey() + "=" + encoded(parameter.getValue()))
                .collect(Collectors.joining("&"));
        List<String> methods = new ArrayList<>();
        best.get("methods").forEach(method -> methods.add(method.asString()));
        boolean posts = hasBody && methods.contains("POST") && !methods.contains("PUT");
        return new Request(posts ? "POST" : methods.getFirst(), query.isEmpty() ? path : path + "?" + query);
    }

    private static List<String> parts(JsonNode path) {
        List<String> parts = new ArrayList<>();
        path.path("parts").propertyNames().forEach(parts::add);
        return parts;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
