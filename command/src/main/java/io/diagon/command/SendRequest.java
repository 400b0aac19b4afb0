package io.diagon.command;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "request",
        description =
                "Sends a request to the REST API, and prints the response. Exits with 1 if its status is an error.")
final class SendRequest implements Callable<Integer> {
    @Mixin
    ClusterClient cluster = new ClusterClient();

    @Parameters(index = "0", paramLabel = "METHOD", description = "GET, PUT, POST, PATCH, DELETE or HEAD")
    String method = "";

    @Parameters(index = "1", paramLabel = "PATH", description = "Such as 'books/_search?q=river&pretty'")
    String path = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "BODY", description = "JSON, or - for the standard input")
    String body = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        HttpResponse<String> response = cluster.send(
                method.toUpperCase(Locale.ROOT),
                path,
                body.equals("-")
                        ? HttpRequest.BodyPublishers.ofInputStream(() -> System.in)
                        : HttpRequest.BodyPublishers.ofString(body));
        System.out.println(response.body().stripTrailing());
        return response.statusCode() < 300 ? 0 : 1;
    }
}
