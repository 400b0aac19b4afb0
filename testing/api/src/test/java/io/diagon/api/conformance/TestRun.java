package io.diagon.api.conformance;

import io.diagon.api.conformance.PublishedTest.Step;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs one published test: sends its requests and checks its assertions. A step that fails throws an
 * {@link AssertionError}.
 */
final class TestRun {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Pattern EMBEDDED = Pattern.compile("\\$\\{([^}]+)}");
    /** Members of {@code do} beside the API. */
    private static final Set<String> OPTIONS = Set.of(
            "catch",
            "headers",
            "warnings",
            "warnings_regex",
            "allowed_warnings",
            "allowed_warnings_regex",
            "node_selector");

    private static final Map<String, Integer> STATUSES = Map.of(
            "bad_request", 400,
            "unauthorized", 401,
            "forbidden", 403,
            "missing", 404,
            "request_timeout", 408,
            "conflict", 409,
            "unavailable", 503);

    /** Requests that leave nothing behind but indices. */
    private static final Pattern LEAVES_ONLY_INDICES =
            Pattern.compile("index|create|update|delete|bulk|search|msearch|count|explain|mget|field_caps"
                    + "|indices\\.(create|delete|refresh|flush|forcemerge|open|close|analyze|put_mapping|"
                    + "put_settings|put_alias|delete_alias|update_aliases)");

    private final HttpClient http;
    private final String url;
    private final ApiSpecs specs;
    private final Map<String, @Nullable Object> stash = new HashMap<>();
    private final List<String> serverErrors = new ArrayList<>();
    private boolean leavesOnlyIndices = true;
    /** The last response: JSON and YAML as maps and lists, or text. */
    private @Nullable Object response;

    TestRun(HttpClient http, String url, ApiSpecs specs) {
        this.http = http;
        this.url = url;
        this.specs = specs;
    }

    /** Responses with status 500. */
    List<String> serverErrors() {
        return serverErrors;
    }

    boolean leavesOnlyIndices() {
        return leavesOnlyIndices;
    }

    void run(Step step) {
        Object argument = step.argument();
        switch (step.name()) {
            case "do" -> send(members(argument));
            case "set" -> members(argument).forEach((path, name) -> stash.put(text(name), actual(path)));
            case "is_true" -> {
                if (!isTrue(text(argument))) {
                    throw new AssertionError(argument + " is missing or false");
                }
            }
            case "is_false" -> {
                if (isTrue(text(argument))) {
                    throw new AssertionError(argument + " is " + actual(text(argument)));
                }
            }
            default -> {
                Map<String, @Nullable Object> expectations = members(argument);
                Object epsilon = expectations.get("epsilon");
                expectations.forEach((path, expected) -> {
                    if (epsilon == null) {
                        compare(step.name(), path, replace(expected), actual(path));
                    } else if (!path.equals("epsilon")
                            && Math.abs(number(expected) - number(actual(path))) > number(epsilon)) {
                        throw new AssertionError(path + ": expected " + expected + ", got " + actual(path));
                    }
                });
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<String, @Nullable Object> members(@Nullable Object value) {
        return (Map<String, @Nullable Object>) Objects.requireNonNull(value);
    }

    private static String text(@Nullable Object value) {
        return value instanceof List<?> list
                ? String.join(",", list.stream().map(TestRun::text).toList())
                : value == null ? "" : value.toString();
    }

    private boolean isTrue(String path) {
        Object value = actual(path);
        return value != null
                && !Set.of("", "false", "0").contains(value.toString().toLowerCase(Locale.ROOT));
    }

    // ---- requests

    private void send(Map<String, @Nullable Object> call) {
        String expectedError = text(call.get("catch"));
        if (expectedError.equals("param")) {
            return; // a client that knows the API would not send the request
        }
        String api = call.keySet().stream()
                .filter(name -> !OPTIONS.contains(name))
                .reduce((first, last) -> last)
                .orElseThrow();
        Map<String, @Nullable Object> arguments =
                call.get(api) == null ? new LinkedHashMap<>() : new LinkedHashMap<>(members(call.get(api)));
        boolean hasBody = arguments.containsKey("body");
        String body = body(arguments.remove("body"));
        List<String> ignored = List.of(text(arguments.remove("ignore")).split(","));
        Map<String, String> parameters = new LinkedHashMap<>();
        arguments.forEach((name, value) -> parameters.put(name, text(replace(value))));
        ApiSpecs.Request request = specs.request(api, parameters, hasBody);
        Map<String, String> headers = new LinkedHashMap<>(Map.of("Content-Type", "application/json"));
        if (call.get("headers") != null) {
            members(call.get("headers")).forEach((name, value) -> headers.put(name, text(replace(value))));
        }
        leavesOnlyIndices &= !parameters.containsKey("scroll")
                && (List.of("GET", "HEAD").contains(request.method())
                        || LEAVES_ONLY_INDICES.matcher(api).matches());
        int status = exchange(request, body, headers);
        boolean failed = status >= 400
                && !ignored.contains(Integer.toString(status))
                && !(status == 404 && request.method().equals("HEAD"));
        if (failed && expectedError.isEmpty()) {
            throw new AssertionError(request + " was answered with " + status + ": " + response);
        }
        if (!expectedError.isEmpty()) {
            checkError(expectedError, failed ? status : 0);
        }
    }

    private int exchange(ApiSpecs.Request request, String body, Map<String, String> headers) {
        HttpRequest.Builder message = HttpRequest.newBuilder(URI.create(url + request.path()))
                .timeout(Duration.ofMinutes(1))
                .method(
                        request.method(),
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body));
        headers.forEach(message::setHeader);
        try {
            HttpResponse<String> answer = http.send(message.build(), HttpResponse.BodyHandlers.ofString());
            String type = answer.headers().firstValue("Content-Type").orElse("");
            response =
                    request.method().equals("HEAD") ? (Object) (answer.statusCode() < 400) : parse(type, answer.body());
            stash.put("body", response);
            if (answer.statusCode() == 500) {
                serverErrors.add(request + " " + body + "\n  " + answer.body());
            }
            return answer.statusCode();
        } catch (IOException lost) {
            throw new AssertionError("no response to " + request, lost);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    private static @Nullable Object parse(String type, String body) {
        if (type.startsWith("application/json") && !body.isEmpty()) {
            return JSON.readValue(body, Object.class);
        }
        return type.startsWith("application/yaml") ? new Yaml().load(body) : body;
    }

    /** Several documents are sent as lines. A text may hold several documents, too. */
    private String body(@Nullable Object body) {
        if (body == null) {
            return "";
        }
        if (!(body instanceof List<?> documents)) {
            return body instanceof String text ? text : JSON.writeValueAsString(plain(replace(body)));
        }
        StringBuilder lines = new StringBuilder();
        for (Object document : documents) {
            lines.append(
                            document instanceof String text
                                    ? text.strip()
                                    : JSON.writeValueAsString(plain(replace(document))))
                    .append('\n');
        }
        return lines.toString();
    }

    /** Replaces the numbers of {@link PublishedTest} by those that JSON has. */
    private static @Nullable Object plain(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> members = new LinkedHashMap<>();
                map.forEach((name, member) -> members.put(name.toString(), plain(member)));
                yield members;
            }
            case List<?> list -> {
                List<@Nullable Object> elements = new ArrayList<>();
                list.forEach(element -> elements.add(plain(element)));
                yield elements;
            }
            case PublishedTest.Decimal decimal -> decimal.doubleValue();
            case null, default -> value;
        };
    }

    private void checkError(String expected, int status) {
        boolean fits;
        if (expected.startsWith("/") && expected.endsWith("/")) {
            Object error = response instanceof Map<?, ?> members ? members.get("error") : null;
            fits = status > 0
                    && Pattern.compile(expected.substring(1, expected.length() - 1))
                            .matcher(String.valueOf(error))
                            .find();
        } else if (expected.equals("request")) {
            fits = status > 0 && !STATUSES.containsValue(status);
        } else {
            fits = status == STATUSES.getOrDefault(expected, -1);
        }
        if (!fits) {
            throw new AssertionError("the error should be " + expected + ", but was " + status + ": " + response);
        }
    }

    // ---- values

    /** Replaces {@code $name} and {@code ${name}} by what was set. */
    private @Nullable Object replace(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> replaced = new LinkedHashMap<>();
                map.forEach((name, member) -> replaced.put(text(replace(name)), replace(member)));
                yield replaced;
            }
            case List<?> list -> {
                List<@Nullable Object> replaced = new ArrayList<>();
                list.forEach(element -> replaced.add(replace(element)));
                yield replaced;
            }
            case String text
            when text.length() > 1 && text.startsWith("$") && text.charAt(1) != '{' -> find(text.substring(1), stash);
            case String text ->
                EMBEDDED.matcher(text).replaceAll(match -> Matcher.quoteReplacement(text(find(match.group(1), stash))));
            case null, default -> value;
        };
    }

    private @Nullable Object actual(String path) {
        return path.startsWith("$") ? replace(path) : path.isEmpty() ? response : find(path, response);
    }

    /** @param path names and positions, separated by dots that are not escaped */
    private @Nullable Object find(String path, @Nullable Object within) {
        Object value = within;
        for (String escaped : path.split("(?<!\\\\)\\.")) {
            String name = text(replace(escaped.replace("\\.", ".")));
            if (name.isEmpty()) {
                continue;
            }
            value = switch (value) {
                case Map<?, ?> map
                when name.equals("_arbitrary_key_") ->
                    map.keySet().stream().findFirst().orElseThrow(() -> new AssertionError(path + " is empty"));
                case Map<?, ?> map -> map.get(name);
                case List<?> list
                when name.matches("\\d+") && Integer.parseInt(name) < list.size() -> list.get(Integer.parseInt(name));
                case null -> null;
                default -> throw new AssertionError("there is no " + name + " of " + path + " in " + value);
            };
        }
        return value;
    }

    // ---- assertions

    private static void compare(String assertion, String path, @Nullable Object expected, @Nullable Object actual) {
        boolean holds =
                switch (assertion) {
                    case "match" -> matches(expected, actual);
                    case "length" -> length(actual) == number(expected);
                    case "lt" -> number(actual) < number(expected);
                    case "lte" -> number(actual) <= number(expected);
                    case "gt" -> number(actual) > number(expected);
                    case "gte" -> number(actual) >= number(expected);
                    case "contains" ->
                        actual instanceof List<?> list
                                ? list.stream().anyMatch(element -> isPart(expected, element))
                                : text(actual).contains(text(expected));
                    case "close_to" ->
                        Math.abs(number(actual) - number(members(expected).get("value")))
                                <= number(members(expected).get("error"));
                    default -> throw new AssertionError("unknown assertion " + assertion);
                };
        if (!holds) {
            throw new AssertionError(assertion + " " + path + ": expected " + expected + ", got " + actual);
        }
    }

    private static boolean matches(@Nullable Object expected, @Nullable Object actual) {
        if (expected instanceof String text
                && text.strip().length() > 2
                && text.strip().startsWith("/")
                && text.strip().endsWith("/")) {
            String regex = text.strip();
            return actual instanceof String found
                    && Pattern.compile(regex.substring(1, regex.length() - 1), Pattern.COMMENTS)
                            .matcher(found)
                            .find();
        }
        return equal(expected, actual);
    }

    private static boolean equal(@Nullable Object expected, @Nullable Object actual) {
        return switch (expected) {
            case Map<?, ?> map ->
                actual instanceof Map<?, ?> other
                        && map.keySet().equals(other.keySet())
                        && map.keySet().stream().allMatch(name -> equal(map.get(name), other.get(name)));
            case List<?> list -> {
                if (!(actual instanceof List<?> other) || other.size() != list.size()) {
                    yield false;
                }
                for (int i = 0; i < list.size(); i++) {
                    if (!equal(list.get(i), other.get(i))) {
                        yield false;
                    }
                }
                yield true;
            }
            case Number number -> actual instanceof Number other && number.doubleValue() == other.doubleValue();
            case null, default -> Objects.equals(expected, actual);
        };
    }

    private static boolean isPart(@Nullable Object expected, @Nullable Object element) {
        return expected instanceof Map<?, ?> part && element instanceof Map<?, ?> whole
                ? part.keySet().stream()
                        .allMatch(name -> whole.containsKey(name) && equal(part.get(name), whole.get(name)))
                : equal(expected, element);
    }

    private static int length(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> map.size();
            case List<?> list -> list.size();
            case String text -> text.length();
            case null, default -> throw new AssertionError(value + " has no length");
        };
    }

    private static double number(@Nullable Object value) {
        if (value instanceof Number number) {
            return number.doubleValue();
        }
        if (value instanceof String text && text.matches("-?[0-9.]+")) {
            return Double.parseDouble(text);
        }
        throw new AssertionError(value + " is not a number");
    }
}
