package io.diagon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.http.RestRoutes;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Every route needs a login and its permission. A route that {@code routes.txt} lacks fails this test. */
class RouteAuthorizationTest extends SecureClusterTest {
    private static final Pattern CHOICE = Pattern.compile("<([^<>]*)>");
    private static final Pattern VALUE = Pattern.compile("\\$(scroll|pit|task|token|monitor|search|delegate|workflow)");

    /** The requests of each fixture, by its name. */
    private final Map<String, List<Request>> fixtures = new HashMap<>();

    /** The ids in the responses to fixtures, by their names. */
    private final Map<String, String> ids = new HashMap<>();

    private final List<Row> rows = new ArrayList<>();

    private record Request(String method, String target, String body) {
        String route() {
            return withoutNames(method + ' ' + target.split("\\?")[0]);
        }
    }

    /** @param permissions the first is that of the route; none: every user may use it */
    private record Row(List<String> permissions, Request request, List<String> restores) {}

    RouteAuthorizationTest() throws IOException {
        try (InputStream table = getClass().getResourceAsStream("routes.txt")) {
            for (String block : new String(table.readAllBytes(), UTF_8)
                    .replaceAll("(?m)^#.*\n", "")
                    .strip()
                    .split("\n\n+")) {
                String[] head = block.lines().findFirst().orElseThrow().split(" restores ");
                List<String> words = List.of(head[0].split(" "));
                List<Request> requests = block.lines()
                        .skip(1)
                        .flatMap(RouteAuthorizationTest::requests)
                        .toList();
                if (words.getFirst().equals("fixture")) {
                    fixtures.put(words.get(1), requests);
                } else {
                    List<String> restores = head.length > 1 ? List.of(head[1].split(" ")) : List.of();
                    requests.forEach(request -> rows.add(new Row(words.subList(1, words.size()), request, restores)));
                }
            }
        }
    }

    private static Stream<Request> requests(String line) {
        Matcher choice = CHOICE.matcher(line);
        if (choice.find()) {
            return Stream.of(choice.group(1).split("\\|", -1))
                    .flatMap(one -> requests(line.substring(0, choice.start()) + one + line.substring(choice.end())));
        }
        String[] parts = line.strip().split(" ", 3);
        return Stream.of(new Request(parts[0], parts[1], parts.length > 2 ? parts[2].replace("\\n", "\n") : ""));
    }

    private static String withoutNames(String route) {
        return route.replaceAll("\\{[^}]*}", "{}");
    }

    private static List<String> routes(boolean areSupported) {
        return cluster.coordinator().getBean(RestRoutes.class).actions().entrySet().stream()
                .filter(route -> (route.getValue() != Action.UNSUPPORTED) == areSupported)
                .map(route -> withoutNames(route.getKey()))
                .toList();
    }

    @Test
    void theTableHasEveryRoute() {
        Stream<String> withoutLogin = Stream.of(
                        "<GET|POST> /_plugins/_security/<health|whoami>", "POST " + API + "authtoken")
                .flatMap(RouteAuthorizationTest::requests)
                .map(Request::route);
        assertThat(Stream.concat(withoutLogin, rows.stream().map(row -> row.request.route())))
                .containsExactlyInAnyOrderElementsOf(routes(true));
    }

    @Test
    void aRouteAnswersOnlyUsersWithItsPermission() {
        Client permitted = user("permitted", "{}");
        Client forbidden = user("forbidden", "{}");
        fixtures.keySet().stream().sorted().forEach(this::restore);
        SoftAssertions each = new SoftAssertions();
        List<String> granted = null;
        for (Row row : rows) {
            if (!row.permissions.equals(granted)) {
                granted = row.permissions;
                String indices = granted.contains("everywhere") ? "*" : "books*";
                grant("permitted", indices, granted.stream().filter(name -> !name.equals("everywhere")));
                grant(
                        "forbidden",
                        indices,
                        Stream.of(Action.values())
                                .map(Action::permission)
                                .filter(name -> row.permissions.indexOf(name) != 0));
            }
            each.assertThat(send(STRANGER, row.request).statusCode())
                    .as("%s without a login", row)
                    .isEqualTo(401);
            if (!granted.isEmpty()) {
                each.assertThat(send(forbidden, row.request).statusCode())
                        .as("%s without its permission", row)
                        .isEqualTo(403);
            }
            HttpResponse<String> response = send(permitted, row.request);
            // Only the loss of a cluster makes a dangling index. AccidentsTest has one.
            // MonitorsTest has an alert with a comment.
            if (!response.body().matches(".*(No dangling index found|no alert or comment has).*")) {
                each.assertThat(response.statusCode())
                        .as("%s: %s", row, response.body())
                        .isBetween(200, 201);
            }
            each.assertThat(response.body()).as("%s", row).doesNotContain("security_exception");
            row.restores.forEach(this::restore);
        }
        each.assertAll();
    }

    @Test
    void unsupportedAndUnknownRoutesNeedALoginToo() {
        for (String route : Stream.concat(routes(false).stream(), Stream.of("GET /a/b/c", "GET /actuator/prometheus"))
                .toList()) {
            String[] parts = route.replaceAll("\\{}|\\*\\*", "x").split(" ");
            assertThat(STRANGER.status(parts[0], parts[1], "")).as(route).isEqualTo(401);
            assertThat(ADMIN.status(parts[0], parts[1], "")).as(route).isEqualTo(400);
        }
    }

    private static void grant(String role, String indices, Stream<String> permissions) {
        ADMIN.ok("PUT", API + "roles/" + role, """
            {"cluster_permissions": %1$s, "index_permissions": [{"index_patterns": ["%2$s"], \
            "allowed_actions": %1$s}]}""".formatted(
                        permissions.map(name -> '"' + name + '"').collect(Collectors.joining(",", "[", "]")), indices));
    }

    /**
     * Only the user who has opened a scroll, a point in time or a search may read it, so that user gets all permissions
     * for a moment.
     */
    private void restore(String fixture) {
        boolean isOwned = List.of("scroll", "pit", "search").contains(fixture);
        if (isOwned) {
            ADMIN.ok("PUT", API + "rolesmapping/all_access", "{\"users\": [\"permitted\"]}");
        }
        for (Request request : fixtures.get(fixture)) {
            HttpResponse<String> response = send(isOwned ? Client.basic("permitted", PASSWORD) : ADMIN, request);
            assertThat(response.statusCode())
                    .as("%s: %s", request, response.body())
                    .isLessThan(300);
            JsonNode json = JSON.readTree(response.body());
            Stream.of("_scroll_id", "pit_id", "task", "id", "_id")
                    .filter(json::has)
                    .forEach(name -> ids.put(fixture, json.get(name).asString()));
        }
        if (isOwned) {
            ADMIN.ok("PUT", API + "rolesmapping/all_access", "{}");
        }
    }

    private HttpResponse<String> send(Client client, Request request) {
        return client.send(
                request.method,
                VALUE.matcher(request.target.replaceAll("[{}]", ""))
                        .replaceAll(name -> URLEncoder.encode(ids.get(name.group(1)), UTF_8)),
                VALUE.matcher(request.body).replaceAll(name -> ids.get(name.group(1))));
    }
}
