package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.coordinator.CoordinatorApplication;
import io.diagon.coordinator.core.access.Action;
import io.diagon.testing.Certificates;
import io.diagon.testing.GeneratedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A route reads a URL parameter, rejects it, or declares that it has no effect. */
class ParameterDeclarationsTest {
    private static final Parameter<Boolean> READ = Parameter.flag("read");
    private static final Parameter<Boolean> FORGOTTEN = Parameter.flag("forgotten");

    private static ConfigurableApplicationContext application;

    /** Security adds routes. */
    @BeforeAll
    static void start(@TempDir Path security) throws IOException {
        Certificates.issue(security);
        application = new SpringApplicationBuilder(CoordinatorApplication.class)
                .properties("spring.config.name=coordinator")
                .run(
                        "--server.port=0",
                        "--diagon.masters=127.0.0.1:1",
                        "--diagon.security.enabled=true",
                        "--diagon.security.metrics-port=0",
                        "--diagon.security.transport.directory=" + security.resolve("coordinator"),
                        "--diagon.security.admin.password-file="
                                + Files.writeString(security.resolve("password"), "correct horse"));
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    @Test
    void everyHandlerReadsTheParametersOfItsRoute() throws Exception {
        assertThat(unread(application.getBean(RestRoutes.class)))
                .as("read these parameters, remove them from the route, or declare them withoutEffect")
                .isEmpty();
    }

    @Test
    void aParameterThatOnlyAnotherRouteReadsIsFound() throws Exception {
        RestRoutes routes = new RestRoutes();
        routes.get("/a", Action.MAIN, request -> RestResponse.exists(request.has(READ)), READ, FORGOTTEN);
        routes.get("/b", Action.MAIN, request -> RestResponse.exists(request.has(FORGOTTEN)), FORGOTTEN);

        assertThat(unread(routes)).containsExactly("GET /a?forgotten");
    }

    private static SortedSet<String> unread(RestRoutes routes) throws IOException, ReflectiveOperationException {
        ParameterReads reads = new ParameterReads();
        SortedSet<String> unread = new TreeSet<>();
        for (RestRoute route : routes.all()) {
            Set<Object> read = route.parameters().isEmpty() ? Set.of() : reads.of(route.handler());
            route.parameters().values().stream()
                    .filter(parameter -> parameter.whyNoEffect().isEmpty() && !read.contains(parameter))
                    .forEach(parameter -> unread.add(route.method() + " " + route.path() + "?" + parameter.name()));
        }
        return unread;
    }

    @Test
    void theDocumentationListsTheParametersWithoutEffect() throws IOException {
        assertPage("parameters.md", ParametersPage.of(application.getBean(RestRoutes.class)));
    }

    @Test
    void theDocumentationListsAllEndpoints() throws IOException {
        assertPage("endpoints.md", EndpointsPage.of(application.getBean(RestRoutes.class)));
    }

    @Test
    void theSpecificationHasAllEndpointsAndTypes() throws IOException {
        assertPage("openapi.yaml", OpenApiDocument.of(application.getBean(RestRoutes.class)));
    }

    private static void assertPage(String name, String page) throws IOException {
        GeneratedFile.check(Path.of("docs/reference", name), page);
    }
}
