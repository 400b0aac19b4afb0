package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The ports and the data directory of a standalone cluster, and requests to it. */
record StandaloneCluster(List<Integer> ports, Path directory) {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    /** Chooses free ports. */
    static StandaloneCluster in(Path directory) throws IOException {
        return new StandaloneCluster(freePorts(7), directory);
    }

    String[] arguments() {
        return new String[] {
            "--coordinator.server.port=" + ports.getFirst(),
            "--master.server.port=" + ports.get(1),
            "--master.diagon.grpc.port=" + ports.get(2),
            "--diagon.raft.port=" + ports.get(3),
            "--data-node.server.port=" + ports.get(4),
            "--data-node.diagon.grpc.port=" + ports.get(5),
            "--diagon.masters=127.0.0.1:" + ports.get(2),
            "--diagon.master-http=http://127.0.0.1:" + ports.get(1),
            "--diagon.path.data=" + directory,
            "--diagon.embeddings.module=../../libraries/embeddings/target/module",
        };
    }

    String coordinator() {
        return "http://127.0.0.1:" + ports.getFirst();
    }

    String master() {
        return "http://127.0.0.1:" + ports.get(1);
    }

    String dataNode() {
        return "http://127.0.0.1:" + ports.get(4);
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> open = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                open.add(new ServerSocket(0));
                ports.add(open.getLast().getLocalPort());
            }
            return ports;
        } finally {
            for (ServerSocket socket : open) {
                socket.close();
            }
        }
    }

    /** Sends a request and requires a success status. */
    static String send(String method, String uri, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(uri))
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(body))
                .build();
        var response = CLIENT.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s %s: %s", method, uri, response.body())
                .isBetween(200, 299);
        return response.body();
    }

    static String get(String uri) throws IOException, InterruptedException {
        return send("GET", uri, "");
    }
}
