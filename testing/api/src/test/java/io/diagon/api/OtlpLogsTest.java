package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.logs.Severity;
import io.opentelemetry.exporter.otlp.http.logs.OtlpHttpLogRecordExporter;
import io.opentelemetry.sdk.logs.SdkLoggerProvider;
import io.opentelemetry.sdk.logs.export.BatchLogRecordProcessor;
import io.opentelemetry.sdk.resources.Resource;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Applications send their logs without a shipper. */
class OtlpLogsTest extends SharedClusterTest {
    @Test
    void theJavaSdkWritesIntoADataStream() {
        try (SdkLoggerProvider logs = SdkLoggerProvider.builder()
                .setResource(Resource.create(Attributes.of(AttributeKey.stringKey("service.name"), "shop")))
                .addLogRecordProcessor(BatchLogRecordProcessor.builder(OtlpHttpLogRecordExporter.builder()
                                .setEndpoint(rest.base() + "/v1/logs")
                                .setCompression("gzip")
                                .build())
                        .build())
                .build()) {
            // The second record has other types, and a name that continues the first one.
            logs.get("cart")
                    .logRecordBuilder()
                    .setSeverity(Severity.WARN)
                    .setBody("Payment failed")
                    .setAttribute("http", 500L)
                    .setAttribute("retry", true)
                    .emit();
            logs.get("cart")
                    .logRecordBuilder()
                    .setBody("Payment done")
                    .setAttribute("http", "fine")
                    .setAttribute("http.method", "GET")
                    .setAttribute("retry", "no")
                    .emit();
        }
        await("/otel-logs/_count?q=payment%20AND%20resource.service.name:shop", "/count", "2");

        assertThat(rest.get("/_data_stream").findValuesAsString("template")).contains("otel-logs");
        for (String query : List.of("severity.text:WARN%20AND%20attributes.http:500", "attributes.http.method:GET")) {
            assertThat(rest.get("/otel-logs/_count?q=" + query).path("count").asInt())
                    .as(query)
                    .isEqualTo(1);
        }
    }

    @Test
    void jsonHasHexadecimalIdsAndARejectedRecordIsAPartialSuccess() {
        rest.put("/strict", "{\"mappings\": {\"properties\": {\"attributes.n\": {\"type\": \"long\"}}}}");
        String body = """
            {"resourceLogs": [{"scopeLogs": [{"logRecords": [
              {"timeUnixNano": "1700000000123456789", "traceId": "5B8EFFF798038103D269B633813FC60C", "future": 1,
               "spanId": "eee19b7ec3c1b174", "body": {"kvlistValue": {"values": [{"key": "a",
                 "value": {"intValue": "1"}}]}}},
              {"attributes": [{"key": "n", "value": {"stringValue": "x"}}]}]}]}]}""";

        assertThat(rest.post("/strict/v1/logs", body)
                        .at("/partialSuccess/rejectedLogRecords")
                        .asString())
                .isEqualTo("1");
        rest.post("/strict/_refresh", "");
        assertThat(rest.search("strict", "{}").findValue("_source"))
                .isEqualTo(JsonMapper.shared().readTree("""
            {"@timestamp": "2023-11-14T22:13:20.123456789Z", "body": "{\\"a\\":1}",
             "traceId": "5b8efff798038103d269b633813fc60c", "spanId": "eee19b7ec3c1b174"}"""));
        assertThat(rest.send("POST", "/v1/logs", "{\"resourceLogs\": 1}").status())
                .isEqualTo(400);
        assertThat(rest.send("POST", "/UPPER/v1/logs", body).status()).isEqualTo(400);
        assertThat(rest.send("POST", "/strict/v1/logs", body.replace("eee19b7ec3c1b174", "zz"))
                        .status())
                .isEqualTo(400);
        rest.put("/strict/_settings", "{\"index.blocks.write\": true}");
        assertThat(rest.send("POST", "/strict/v1/logs", body).status()).isEqualTo(403);
    }
}
