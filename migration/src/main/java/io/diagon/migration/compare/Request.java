package io.diagon.migration.compare;

import io.diagon.client.Response;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A read that both clusters can answer.
 *
 * @param path with its parameters, escaped
 * @param lines of the body: none, one, or those of {@code _msearch}
 * @param login the header {@code Authorization} of the client; empty: none
 */
public record Request(String method, String path, List<JsonNode> lines, String login) {
    /** Statistics and lists of nodes would always differ. Scrolls and points in time exist in only one cluster. */
    private static final Pattern SEARCH = Pattern.compile(
            "(/[^/_][^/]*|/_all)?/(_m?search(/template)?|_count|_mget|_field_caps|_analyze|_validate/query|"
                    + "_explain/[^/]+)/?" + "|/_(plugins|opendistro)/_(sql|ppl)/?");

    private static final Pattern GET = Pattern.compile("/[^/_][^/]*/(_doc|_source)/[^/]+");
    private static final Pattern NOW = Pattern.compile("now([-+/].*)?");
    private static final Set<String> BOUNDS = Set.of("gt", "gte", "lt", "lte", "from", "to");
    private static final Set<String> NAMING_KEYS = Set.of("field", "path", "type", "calendar_interval");

    /** The keys of these queries are fields of the user, which may look like naming keys. */
    private static final Pattern FIELD_QUERY = Pattern.compile("term|match.*|prefix|wildcard|regexp|fuzzy");

    /** Returns empty for a write, and for any other request that cannot be compared. */
    public static Optional<Request> parse(String method, String path, String body, String login) {
        String route = path.split("\\?", 2)[0];
        boolean isRead = SEARCH.matcher(route).matches()
                ? method.equals("GET") || method.equals("POST")
                : GET.matcher(route).matches() && (method.equals("GET") || method.equals("HEAD"));
        if (!isRead) {
            return Optional.empty();
        }
        try {
            List<JsonNode> lines = (route.contains("/_msearch")
                            ? body.stripTrailing().lines()
                            : Stream.of(body).filter(text -> !text.isBlank()))
                    .map(line -> Response.JSON.readTree(line.isBlank() ? "{}" : line))
                    .toList();
            boolean isStateful = lines.stream()
                    .anyMatch(line -> line.has("pit")
                            || line.has("cursor")
                            || (line.path("query").isString()
                                    && line.path("query").asString().matches("(?is)\\s*delete\\b.*")));
            // Only the first page of a scroll is compared.
            String stateless = path.replaceAll("(?<=[?&])scroll=[^&]*&?", "").replaceFirst("[?&]$", "");
            return isStateful ? Optional.empty() : Optional.of(new Request(method, stateless, lines, login));
        } catch (JacksonException noJson) {
            return Optional.empty();
        }
    }

    String body() {
        String end = path.contains("/_msearch") ? "\n" : "";
        return lines.stream().map(line -> line + end).collect(Collectors.joining());
    }

    /** A cached response would tell nothing about the speed. */
    String uncachedPath() {
        return path.matches("[^?]*/_search/?(\\?.*)?") && !path.contains("request_cache=")
                ? path + (path.contains("?") ? "&" : "?") + "request_cache=false"
                : path;
    }

    /** Replaces {@code now} in ranges of dates, so that both clusters search the same time. */
    Request at(Instant now) {
        List<JsonNode> fixed = lines.stream().map(JsonNode::deepCopy).toList();
        fixed.stream()
                .flatMap(line -> line.findValues("range").stream())
                .flatMap(JsonNode::valueStream)
                .filter(JsonNode::isObject)
                .forEach(range -> fix(range.asObject(), now));
        return new Request(method, path, fixed, login);
    }

    /** The format of the field is unknown. So a range keeps {@code now} if its other bound needs that format. */
    private static void fix(ObjectNode range, Instant now) {
        List<String> bounds = BOUNDS.stream().filter(range::hasNonNull).toList();
        List<String> relative = bounds.stream()
                .filter(bound -> NOW.matcher(range.path(bound).asString("")).matches())
                .toList();
        if (relative.isEmpty() || (relative.size() < bounds.size() && !range.has("format"))) {
            return;
        }
        relative.forEach(bound ->
                range.put(bound, now + "||" + range.path(bound).asString().substring("now".length())));
        range.put(
                "format",
                (relative.size() < bounds.size() ? range.path("format").asString() + "||" : "")
                        + "strict_date_optional_time");
    }

    /** The request without its values. Ids, and numbers in the names of indices, are values too. */
    String shape() {
        String[] routeAndQuery = path.split("\\?", 2);
        String route = routeAndQuery[0]
                .replaceFirst("/(_doc|_source|_explain)/.*", "/$1/?")
                .replaceAll("%2[cC]", ",")
                .replaceAll("\\d+([.-]\\d+)*", "#");
        String parameters = routeAndQuery.length == 1
                ? ""
                : Stream.of(routeAndQuery[1].split("&"))
                        .map(parameter -> parameter.replaceFirst("=.*", ""))
                        .sorted()
                        .collect(Collectors.joining("&", "?", ""));
        return (method + " " + route + parameters + " "
                        + lines.stream().map(line -> shape("", line)).distinct().collect(Collectors.joining(" ")))
                .strip();
    }

    private static String shape(String key, JsonNode value) {
        if (value.isObject()) {
            return value.propertyStream()
                    .sorted(Map.Entry.comparingByKey())
                    .map(member -> member.getKey() + ": "
                            + shape(FIELD_QUERY.matcher(key).matches() ? "" : member.getKey(), member.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        if (value.isArray()) {
            return value.valueStream()
                    .map(each -> shape("", each))
                    .distinct()
                    .collect(Collectors.joining(", ", "[", "]"));
        }
        return NAMING_KEYS.contains(key) ? value.asString("?") : "?";
    }

    /** A command that repeats the request. It has no credentials. */
    String curl() {
        return "curl %s \"$URL\"%s%s"
                .formatted(
                        method.equals("HEAD") ? "-I" : "-X " + method,
                        quote(path),
                        lines.isEmpty() ? "" : " -H 'Content-Type: application/json' --data-binary " + quote(body()));
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}
