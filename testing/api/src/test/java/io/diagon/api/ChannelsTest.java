package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.icegreen.greenmail.junit5.GreenMailExtension;
import com.icegreen.greenmail.util.ServerSetupTest;
import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient.Response;
import io.diagon.testing.WebhookReceiver;
import jakarta.mail.internet.MimeMessage;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Channels reach their receivers and nothing else, and policies use them. */
class ChannelsTest extends SharedClusterTest {
    private static final String CONFIGS = "/_plugins/_notifications/configs";
    private static final String TEST = "/_plugins/_notifications/feature/test/";

    @RegisterExtension
    static final GreenMailExtension MAIL =
            new GreenMailExtension(ServerSetupTest.SMTP.dynamicPort()).withPerMethodLifecycle(false);

    @AutoClose
    private final WebhookReceiver receiver = new WebhookReceiver();

    @BeforeEach
    void allowLoopback() {
        rest.put("/_cluster/settings", WebhookReceiver.ALLOW);
    }

    private static void create(String id, String type, String details) {
        rest.post(CONFIGS, """
            {"config_id": "%1$s", "config": {"name": "%1$s", "config_type": "%2$s",
              "%2$s": %3$s}}""".formatted(id, type, details));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        slack           | {"text":"Test Message Title-slack\\n\\nTest message content
        microsoft_teams | {"text":"Test Message Title-microsoft_teams\\n\\nTest
        chime           | {"Content":"Test Message Title-chime\\n\\nTest
        alertmanager    | [{"labels":{"alertname":"Test Message Title-alertmanager"}""")
    void eachTypeHasItsBody(String type, String start) {
        rest.post(CONFIGS, receiver.channel(type, type));

        assertThat(rest.post(TEST + type, "").toString())
                .contains("\"status_code\":\"200\"")
                .doesNotContain("secret");
        assertThat(receiver.accepted(type)).singleElement().asString().startsWith(start);
    }

    @Test
    void aWebhookHasItsMethodHeadersAndLogin() {
        create("hook", "webhook", """
            {"url": "%s", "method": "PUT", "header_params": {"X-Team":
              "ops"}}""".formatted(receiver.url("a?b=%20").replace("127.0.0.1", "me:pw@localhost")));
        rest.get(TEST + "hook");

        WebhookReceiver.Call call = receiver.calls("a?b=%20").getFirst();
        assertThat(call.method()).isEqualTo("PUT");
        assertThat(call.headers().getFirst("Host")).startsWith("localhost:");
        assertThat(call.headers().getFirst("X-Team")).isEqualTo("ops");
        assertThat(call.headers().getFirst("Authorization")).isEqualTo("Basic bWU6cHc=");
        assertThat(call.headers().getFirst("Content-Length"))
                .isEqualTo(Integer.toString(call.body().length()));
    }

    @Test
    void aRedirectIsAFailureWithoutABody() {
        rest.post(CONFIGS, receiver.channel("moved", "webhook"));
        receiver.answerWith(_ -> 307);

        assertThat(rest.send("POST", TEST + "moved", "").text())
                .contains("status [307]")
                .doesNotContain("secret");
        assertThat(receiver.calls("redirected")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1",
                "localhost",
                "0.0.0.0",
                "[::1]",
                "[::ffff:127.0.0.1]",
                "2130706433",
                "169.254.169.254"
            })
    void theDefaultDeniesLocalAddresses(String host) {
        rest.put("/_cluster/settings", WebhookReceiver.ALLOW.replace("\"169.254.0.0/16\"", "null"));
        create("local", "webhook", "{\"url\": \"" + receiver.url("local").replace("127.0.0.1", host) + "\"}");
        Response response = rest.send("POST", TEST + "local", "");
        rest.ok("DELETE", CONFIGS + "/local", "");

        assertThat(response.text()).contains("host_deny_list");
        assertThat(receiver.calls("local")).isEmpty();
    }

    @Test
    void aMailReachesItsRecipientsAndGroups() throws Exception {
        String account = """
            {"host": "localhost", "port": %d, "method": "%s", "from_address": "diagon@example.com"}""";
        create("plain", "smtp_account", account.formatted(MAIL.getSmtp().getPort(), "none"));
        create("secure", "smtp_account", account.formatted(MAIL.getSmtp().getPort(), "start_tls"));
        create("team", "email_group", "{\"recipient_list\": [{\"recipient\": \"b@example.com\"}]}");
        String mail = """
            {"email_account_id": "%s", "recipient_list": ["a@example.com"], "email_group_id_list": ["team"]}""";
        create("mail", "email", mail.formatted("plain"));
        create("downgraded", "email", mail.formatted("secure"));

        assertThat(rest.send("POST", TEST + "downgraded", "").text()).contains("TLS handshake");
        try (ServerSocket withoutTls = new ServerSocket(0)) {
            create("old", "smtp_account", account.formatted(withoutTls.getLocalPort(), "start_tls"));
            create("refused", "email", mail.formatted("old"));
            var response = CompletableFuture.supplyAsync(() -> rest.send("POST", TEST + "refused", ""));
            withoutTls.setSoTimeout(60_000);
            try (Socket client = withoutTls.accept()) {
                client.getOutputStream().write("220 old\r\n250 old\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(response.get().text()).contains("does not offer STARTTLS");
            }
        }
        rest.post(TEST + "mail", "");

        assertThat(MAIL.getReceivedMessages()).hasSize(2);
        MimeMessage received = MAIL.getReceivedMessages()[0];
        assertThat(received.getSubject()).isEqualTo("Test Message Title-mail");
        assertThat(received.getMessageID()).matches("<[\\w-]{36}@example.com>");
        assertThat(rest.get(CONFIGS + "?config_type=email,email_group&name=MAIL")
                        .findValuesAsString("config_id"))
                .containsExactly("mail");
        assertThat(rest.get("/_plugins/_notifications/channels").findValuesAsString("config_id"))
                .contains("mail")
                .doesNotContain("plain", "team");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        slack        | {"url": "file:///etc/passwd"}                             | [slack.url]
        webhook      | {"url": "http://a", "header_params": {"a": "b\\r\\nc: d"}} | [webhook.header_params]
        webhook      | {"url": "http://a", "method": "GET"}                      | webhook.method
        email_group  | {"recipient_list": ["a@b.c, d@e.f"]}                      | [email_group.recipient_list]
        smtp_account | {"host": "a", "port": 0, "method": "none", "from_address": "a@b.c"} | [smtp_account.port]
        ses_account  | {"region": "a.example.com/", "from_address": "a@b.c"}     | [ses_account.region]
        sns          | {"topic_arn": "a"}                                        | [sns.topic_arn]""")
    void aMistakeNamesItsPlace(String type, String details, String place) {
        assertBadRequest("POST", CONFIGS, """
            {"config": {"name": "a", "config_type": "%1$s", "%1$s": %2$s}}""".formatted(type, details), place);
    }

    @Test
    void theModuleOfAwsIsFound() {
        create("topic", "sns", "{\"topic_arn\": \"arn:aws:sns:eu-west-1:123456789012:ops\"}");
        create("ses", "ses_account", "{\"region\": \"eu-west-1\", \"from_address\": \"diagon@example.com\"}");
        create("by-ses", "email", "{\"email_account_id\": \"ses\", \"recipient_list\": [\"a@example.com\"]}");
        assertThat(rest.get("/_plugins/_notifications/channels").findValuesAsString("config_id"))
                .contains("topic", "by-ses")
                .doesNotContain("ses");
    }

    @Test
    void policiesSendTheirStepsAndFailures() {
        rest.put("/_cluster/settings", "{\"persistent\": {\"plugins.index_state_management.job_interval\": \"1s\"}}");
        rest.post(CONFIGS, receiver.channel("policies", "webhook"));
        receiver.answerWith(
                path -> path.equals("/policies") && receiver.calls("policies").isEmpty() ? 503 : 200);
        rest.put("/_plugins/_ism/policies/p", """
            {"policy": {"default_state": "a", "ism_template": {"index_patterns": ["managed"]},
              "error_notification": {"channel": {"id": "policies"}, "message_template": {"source":
                "{{ctx.info.message}}"}},
              "states": [{"name": "a", "actions": [
                {"notification": {"destination": {"custom_webhook": {"url": "%s"}},
                  "message_template": {"source": "{{ctx.index}} of {{ctx.policy_id}}"}}},
                {"rollover": {}, "retry": {"count": 0}}]}]}}""".formatted(receiver.url("step")));
        rest.put("/managed", "");
        rest.post("/_plugins/_sm/policies/s", """
            {"creation": {"schedule": {"interval": {"period": 1, "unit": "SECONDS"}}}, "snapshot_config":
              {"repository": "lost"},
             "notification": {"channel": {"id": "policies"}, "conditions": {"failure": true}}}""");

        Poll.until(
                "both failures have arrived",
                () -> receiver.accepted("policies").toString().matches("(?s)(?=.*Missing rollover_alias)(?=.*lost).*"));
        rest.ok("DELETE", "/_plugins/_sm/policies/s", "");
        assertThat(receiver.accepted("step")).containsExactly("managed of p");
        ClusterContents.awaitEndOfJobs(rest);
    }
}
