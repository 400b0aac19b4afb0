package io.diagon.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.notifications.AwsSender.Message;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The requests that the SDK sends for a message. */
class AwsModuleTest {
    private static final String TOPIC = "arn:aws:sns:eu-west-1:123456789012:";

    /** The signature and the body of each request. */
    private final List<String> requests = new CopyOnWriteArrayList<>();

    private HttpServer aws;

    @BeforeEach
    void start() throws IOException {
        aws = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::answer);
        aws.start();
        System.setProperty(
                "aws.endpointUrl", "http://127.0.0.1:" + aws.getAddress().getPort());
        System.setProperty("aws.accessKeyId", "own");
        System.setProperty("aws.secretAccessKey", "secret");
    }

    @AfterEach
    void stop() {
        aws.stop(0);
    }

    private void answer(HttpExchange call) throws IOException {
        try (call) {
            String body = URLDecoder.decode(
                    new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8), StandardCharsets.UTF_8);
            requests.add(call.getRequestHeaders().getFirst("Authorization") + body);
            String response = body.startsWith("{") ? "{}" : """
                <Response><AssumeRoleResult><Credentials><AccessKeyId>assumed</AccessKeyId>
                <SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken></Credentials></AssumeRoleResult>
                <Error><Code>InvalidParameter</Code><Message>secret</Message></Error></Response>""";
            call.sendResponseHeaders(body.contains("refused") ? 400 : 200, 0);
            call.getResponseBody().write(response.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static Message message(String role) {
        return new Message("eu-west-1", role, "Größe\n" + "x".repeat(100), "full", "key-1", Duration.ofSeconds(20));
    }

    @Test
    void aTopicGetsASubjectThatItAcceptsFromTheAssumedRole() {
        new AwsModule().publish(message("arn:aws:iam::123456789012:role/pager"), TOPIC + "ops.fifo");
        assertThat(requests.getFirst()).contains("Credential=own/", "role/pager");
        assertThat(requests.getLast())
                .contains("Credential=assumed/", "/eu-west-1/sns/", "Message=full", "MessageDeduplicationId=key-1")
                .contains("Subject=Gr??e " + "x".repeat(93) + "&");
    }

    @Test
    void aMailHasItsRecipientsAndItsKey() {
        new AwsModule().mail(message(""), "diagon@example.com", List.of("a@example.com"));
        assertThat(requests)
                .singleElement()
                .asString()
                .contains("Credential=own/", "Größe x", "[\"a@example.com\"]", "key-1");
    }

    @Test
    void aRefusalHasOnlyItsCode() {
        assertThatThrownBy(() -> new AwsModule().publish(message(""), TOPIC + "refused"))
                .hasMessage("AWS has answered with status [400] and [InvalidParameter]")
                .isInstanceOfSatisfying(
                        SearchException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.VALIDATION));
        assertThat(requests).hasSize(1);
    }
}
