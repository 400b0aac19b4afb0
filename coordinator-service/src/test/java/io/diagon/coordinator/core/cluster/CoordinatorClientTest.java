package io.diagon.coordinator.core.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.diagon.dsl.json.Json;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CoordinatorClientTest {
    private static @Nullable Json ask(String answer, MemoryAccount memory) throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        HttpServer peer = HttpServer.create(new InetSocketAddress(host, 0), 0, "/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(answer.getBytes(UTF_8));
            }
        });
        peer.start();
        try {
            Node node = Node.newBuilder()
                    .setHost(host.getHostAddress())
                    .setHttpPort(peer.getAddress().getPort())
                    .build();
            return new CoordinatorClient(null, _ -> "none").ask(node, "GET", "/", memory);
        } finally {
            peer.stop(0);
        }
    }

    @Test
    void theRequestPaysForTheTreeOfAnAnswer() throws IOException {
        String numbers = "[" + "1,".repeat(50_000) + "1]";

        assertThat(ask(numbers, MemoryAccount.upTo(16 << 20)).elements()).hasSize(50_001);
        assertThatThrownBy(() -> ask(numbers, MemoryAccount.upTo(1 << 20))).hasMessageContaining("Data too large");
    }

    @Test
    void aMalformedAnswerIsNone() throws IOException {
        assertThat(ask("{\"cut\": [", MemoryAccount.upTo(1 << 20))).isNull();
    }
}
