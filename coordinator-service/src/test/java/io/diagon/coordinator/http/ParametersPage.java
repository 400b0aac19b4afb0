package io.diagon.coordinator.http;

import io.diagon.testing.GeneratedFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Generates {@code docs/reference/parameters.md} from the declarations of the routes. */
final class ParametersPage {

    private static final String HEAD = """
            # URL parameters without effect

            %s

            A route reads a URL parameter, or rejects it with status 400. The parameters on this page are the \
            exceptions: clients of OpenSearch send them,
            so Diagon Search accepts them with any value, \
            and they change nothing. A path that begins with `[/{index}]` stands for both forms.

            | Parameter | Why it has no effect | Routes |
            |---|---|---|
            """.formatted(GeneratedFile.NOTICE);

    private ParametersPage() {}

    static String of(RestRoutes routes) {
        Map<String, List<RestRoute>> rows = new TreeMap<>();
        GlobalParameters.ALL
                .parameters()
                .forEach(parameter -> cells(parameter).ifPresent(cells -> rows.put(cells, List.of())));
        for (RestRoute route : routes.all()) {
            route.parameters()
                    .values()
                    .forEach(parameter -> cells(parameter)
                            .ifPresent(cells -> rows.computeIfAbsent(cells, _ -> new ArrayList<>())
                                    .add(route)));
        }
        StringBuilder page = new StringBuilder(HEAD);
        rows.forEach((cells, own) -> page.append("| %s | %s |\n".formatted(cells, own.isEmpty() ? "all" : list(own))));
        return page.toString();
    }

    private static Optional<String> cells(Parameter<?> parameter) {
        return parameter.whyNoEffect().map(reason -> "`" + parameter.name() + "` | " + reason);
    }

    static String list(List<RestRoute> routes) {
        Map<String, Set<RestMethod>> methods = new TreeMap<>();
        routes.forEach(route ->
                methods.computeIfAbsent(route.path(), _ -> new TreeSet<>()).add(route.method()));
        for (String path : List.copyOf(methods.keySet())) {
            if (methods.containsKey(path) && methods.remove("/{index}" + path, methods.get(path))) {
                methods.put("[/{index}]" + path, methods.remove(path));
            }
        }
        return methods.entrySet().stream()
                .map(path -> path.getValue().stream()
                        .map(RestMethod::name)
                        .collect(Collectors.joining(",", "`", " " + path.getKey() + "`")))
                .collect(Collectors.joining(", "));
    }
}
