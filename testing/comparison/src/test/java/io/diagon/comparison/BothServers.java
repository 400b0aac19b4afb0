package io.diagon.comparison;

import io.diagon.benchmarks.rest.OpenSearchServer;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.RestClient.Response;
import io.diagon.testing.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends each request to OpenSearch and to Diagon at the same time. One node of OpenSearch serves all tests, until this
 * JVM ends.
 */
record BothServers(RestClient openSearch, RestClient diagon) {
    private static @Nullable RestClient running;

    /** The responses to one request. */
    record Answers(String request, Response theirs, Response ours) {}

    /** Deletes the indices that earlier tests have left in OpenSearch. */
    static synchronized BothServers of(LocalCluster cluster) {
        Tools.require(
                "OpenSearch: mvn -f testing/benchmarks/opensearch/pom.xml package",
                Files.isDirectory(OpenSearchServer.DISTRIBUTION));
        if (running == null) {
            running = startOpenSearch();
        }
        running.ok("DELETE", "/*", "");
        return new BothServers(running, cluster.rest());
    }

    private static RestClient startOpenSearch() {
        try {
            OpenSearchServer server = OpenSearchServer.startForTests();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server)));
            return new RestClient(server.url());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static void stop(OpenSearchServer server) {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Answers send(String method, String path, String body) {
        CompletableFuture<Response> theirs =
                CompletableFuture.supplyAsync(() -> openSearch.send(method, path, body), Thread::startVirtualThread);
        Response ours = diagon.send(method, path, body);
        return new Answers(method + " " + path + " " + body, theirs.join(), ours);
    }

    /** Fails if a status is not 2xx. */
    void ok(String method, String path, String body) {
        onBoth(server -> server.ok(method, path, body));
    }

    /** Indexes documents and refreshes. */
    void bulk(String index, String lines) {
        onBoth(server -> server.bulk(index + "/_bulk?refresh=true", lines));
    }

    private void onBoth(Consumer<RestClient> request) {
        CompletableFuture<Void> theirs =
                CompletableFuture.runAsync(() -> request.accept(openSearch), Thread::startVirtualThread);
        request.accept(diagon);
        theirs.join();
    }
}
