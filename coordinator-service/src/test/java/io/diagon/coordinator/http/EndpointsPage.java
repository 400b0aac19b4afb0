package io.diagon.coordinator.http;

import io.diagon.coordinator.core.access.Action;
import io.diagon.testing.GeneratedFile;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Generates {@code docs/reference/endpoints.md} from the routes. */
final class EndpointsPage {
    private static final String HEAD = """
    # Endpoints

    %s

    These are all routes of the REST API, by the permission that they need. OpenSearch's documentation describes their \
    bodies. A path that begins with
    `[/{index}]` stands for both forms. The routes of `_plugins/_security` exist only with \
    [security](../guides/security.md).

    Every route takes %s, and some take [parameters without effect](parameters.md).
    """.formatted(GeneratedFile.NOTICE, names(GlobalParameters.ALL.parameters()));

    private EndpointsPage() {}

    static String of(RestRoutes routes) {
        StringBuilder page = new StringBuilder(HEAD);
        Map<String, Map<String, List<RestRoute>>> features = routes.all().stream()
                .filter(route -> route.action() != Action.UNSUPPORTED)
                .collect(Collectors.groupingBy(
                        EndpointsPage::feature,
                        TreeMap::new,
                        Collectors.groupingBy(
                                route -> "`" + route.action().permission() + "` | "
                                        + names(route.parameters().values()),
                                TreeMap::new,
                                Collectors.toList())));
        features.forEach((feature, rows) -> {
            page.append("\n## %s\n\n| Routes | Permission | URL parameters |\n|---|---|---|\n".formatted(feature));
            rows.forEach((cells, own) -> page.append(
                    "| %s | %s |\n".formatted(ParametersPage.list(own).replace("`, `", "`<br>`"), cells)));
        });
        return page.toString();
    }

    /** The package of the handler. */
    private static String feature(RestRoute route) {
        String name = route.handler().getClass().getPackageName().replaceAll(".*\\.", "");
        return Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }

    private static String names(Collection<Parameter<?>> parameters) {
        return parameters.stream()
                .filter(parameter -> parameter.whyNoEffect().isEmpty())
                .map(parameter -> "`" + parameter.name() + "`")
                .sorted()
                .collect(Collectors.joining(", "));
    }
}
