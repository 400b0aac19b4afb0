package io.diagon.command;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "receive", description = "Prints the messages that a webhook sends to this machine, to try a monitor.")
final class Receive implements Callable<Integer> {
    private static final int MAX_BYTES = 1 << 20;

    @Option(names = "--port", paramLabel = "PORT", description = "Of 127.0.0.1. Default: ${DEFAULT-VALUE}")
    int port = 9290;

    @Option(names = "--count", paramLabel = "NUMBER", description = "Ends after so many messages. Default: at Ctrl-C")
    int count = Integer.MAX_VALUE;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (count < 1 || port < 1 || port > 65_535) {
            throw new CommandFailure("--count must be positive, and --port from 1 to 65535");
        }
        CountDownLatch left = new CountDownLatch(count);
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0, "/", call -> {
                    try (call) {
                        String message =
                                new String(call.getRequestBody().readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
                        // A message may quote documents, which must not control the terminal.
                        System.out.println(message.replaceAll("[\\p{Cc}&&[^\\n\\t]]", "?"));
                        call.sendResponseHeaders(204, -1);
                    }
                    left.countDown();
                });
        server.start();
        System.err.println("Waiting for messages at http://127.0.0.1:" + port);
        left.await();
        server.stop(0);
        return 0;
    }
}
