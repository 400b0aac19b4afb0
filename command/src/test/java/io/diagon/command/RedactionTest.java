package io.diagon.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class RedactionTest {
    private static final String HEAD =
            "2026-01-01T00:00:00.000Z  WARN 7 --- [diagon-datanode] [  write-1] i.d.d.shard.IndexShard  : ";
    private final Redaction redaction = new Redaction(Set.of("books"));

    @Test
    void aLogKeepsFixedTextsKnownNamesAndFrames() {
        assertThat(Stream.of(
                                HEAD + "shard failed [books][3]",
                                HEAD + "[books][0] level[warn], took_millis[7], source[{\"a\": \"] hidden\"}]",
                                HEAD + "cannot parse: hidden",
                                "Caused by: io.diagon.error.SearchException: hidden",
                                "second line of a hidden value",
                                "\tat io.diagon.A.b(A.java:1) ~[a.jar:1]",
                                "{\"audit_request_effective_user\": \"hidden\"}",
                                "{\"ecs\": {}, \"@timestamp\": \"t\", \"log\": {\"level\": \"WARN\", "
                                        + "\"logger\": \"l\"}, \"message\": \"lost [hidden]\"}")
                        .flatMap(redaction::logLine))
                .containsExactly(
                        HEAD + "shard failed [books][3]",
                        HEAD + "[books][0] level[warn], took_millis[7], source<removed>",
                        HEAD + "cannot parse<removed>",
                        "Caused by: io.diagon.error.SearchException",
                        "\tat io.diagon.A.b(A.java:1)",
                        "t WARN l : lost <removed>");
    }

    @Test
    void responsesLoseSecretsButNotTheFieldsWithSuchNames() {
        assertThat(redaction.json(JsonMapper.shared().readTree("""
    {"a.api_key": "hidden", "url": "https://me:hidden@host/", "_meta": {"a": "hidden"}, \
    "lost": ["the document [hidden]"],
     "properties": {"password": {"type": "keyword"}}}""")).toString())
                .doesNotContain("hidden")
                .contains("https://host/", "keyword");
    }
}
