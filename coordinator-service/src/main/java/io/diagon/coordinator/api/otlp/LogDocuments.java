package io.diagon.coordinator.api.otlp;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.InstrumentationScope;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import io.opentelemetry.proto.logs.v1.ScopeLogs;
import io.opentelemetry.proto.logs.v1.SeverityNumber;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;

/**
 * Turns log records into documents. The fields have the names of OpenSearch's Simple Schema for Observability, so its
 * dashboards fit.
 */
final class LogDocuments {
    /** The data stream, and the start of the names of the others that get the {@link #TEMPLATE}. */
    static final String STREAM = "otel-logs";

    /**
     * The names of attributes have dots, and one may be the start of another. Two services may give an attribute
     * different types, which must not cost a record.
     */
    static final String TEMPLATE = """
        {"priority": 1, "data_stream": {}, "template": {
          "settings": {"index.mapping.ignore_malformed": true, "index.query.default_field": "body"},
          "mappings": {"date_detection": false,
            "dynamic_templates": [
              {"strings": {"match_mapping_type": "string", "mapping": {"type": "keyword", "ignore_above": 1024}}},
              {"decimals": {"match_mapping_type": "double", "mapping": {"type": "double"}}},
              {"flags": {"match_mapping_type": "boolean", "mapping": {"type": "keyword", "ignore_above": 1024}}}],
            "properties": {
              "@timestamp": {"type": "date", "ignore_malformed": false},
              "observedTimestamp": {"type": "date"},
              "body": {"type": "text"},
              "attributes": {"type": "object", "disable_objects": true},
              "resource": {"type": "object", "disable_objects": true},
              "instrumentationScope": {"properties": {"attributes": {"type": "object",
                "disable_objects": true}}}}}}}""";

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final Function<ByteString, String> ids;
    private final Instant arrival;

    /**
     * @param ids writes the id of a trace or a span in hexadecimal digits
     * @param arrival the time of a record that has none
     */
    LogDocuments(Function<ByteString, String> ids, Instant arrival) {
        this.ids = ids;
        this.arrival = arrival;
    }

    /** Passes the source of each record, in their order. */
    void convert(ExportLogsServiceRequest request, Consumer<ByteString> sources) {
        for (ResourceLogs resource : request.getResourceLogsList()) {
            for (ScopeLogs scope : resource.getScopeLogsList()) {
                if (scope.getLogRecordsCount() == 0) {
                    continue;
                }
                ByteString shared = object(json -> writeShared(resource, scope.getScope(), json));
                for (LogRecord record : scope.getLogRecordsList()) {
                    sources.accept(join(object(json -> write(record, json)), shared));
                }
            }
        }
    }

    private static ByteString object(Consumer<JsonGenerator> members) {
        return UnsafeByteOperations.unsafeWrap(RawJson.bytes(json -> {
            members.accept(json.writeStartObject());
            json.writeEndObject();
        }));
    }

    /** The members of two objects. The first one has some. */
    private static ByteString join(ByteString first, ByteString second) {
        if (second.size() == "{}".length()) {
            return first;
        }
        byte[] both = new byte[first.size() + second.size() - 1];
        first.copyTo(both, 0);
        second.copyTo(both, first.size() - 1);
        both[first.size() - 1] = ',';
        return UnsafeByteOperations.unsafeWrap(both);
    }

    private static void writeShared(ResourceLogs resource, InstrumentationScope scope, JsonGenerator json) {
        writeAttributes("resource", resource.getResource().getAttributesList(), json);
        if (!scope.equals(InstrumentationScope.getDefaultInstance())) {
            JsonMembers.writeObject(json, "instrumentationScope", () -> {
                JsonMembers.writeIfAny(json, "name", scope.getName());
                JsonMembers.writeIfAny(json, "version", scope.getVersion());
                writeAttributes("attributes", scope.getAttributesList(), json);
            });
        }
    }

    private void write(LogRecord record, JsonGenerator json) {
        long observed = record.getObservedTimeUnixNano();
        long time = record.getTimeUnixNano() == 0 ? observed : record.getTimeUnixNano();
        json.writeStringProperty("@timestamp", (time == 0 ? arrival : instant(time)).toString());
        if (observed != 0 && observed != time) {
            json.writeStringProperty("observedTimestamp", instant(observed).toString());
        }
        if (!record.getSeverityText().isEmpty() || record.getSeverityNumberValue() != 0) {
            JsonMembers.writeObject(json, "severity", () -> {
                JsonMembers.writeIfAny(json, "text", severity(record));
                json.writeNumberProperty("number", record.getSeverityNumberValue());
            });
        }
        if (record.hasBody()) {
            AnyValue body = record.getBody();
            json.writeStringProperty(
                    "body",
                    body.hasStringValue()
                            ? body.getStringValue()
                            : new String(RawJson.bytes(text -> write(body, text)), StandardCharsets.UTF_8));
        }
        JsonMembers.writeIfAny(json, "eventName", record.getEventName());
        JsonMembers.writeIfAny(json, "traceId", ids.apply(record.getTraceId()));
        JsonMembers.writeIfAny(json, "spanId", ids.apply(record.getSpanId()));
        writeAttributes("attributes", record.getAttributesList(), json);
    }

    private static Instant instant(long unsignedNanos) {
        return Instant.ofEpochSecond(
                Long.divideUnsigned(unsignedNanos, NANOS_PER_SECOND),
                Long.remainderUnsigned(unsignedNanos, NANOS_PER_SECOND));
    }

    /** Many applications send only the number. */
    private static String severity(LogRecord record) {
        return record.getSeverityText().isEmpty() && record.getSeverityNumber() != SeverityNumber.UNRECOGNIZED
                ? record.getSeverityNumber().name().substring("SEVERITY_NUMBER_".length())
                : record.getSeverityText();
    }

    private static void writeAttributes(String name, List<KeyValue> attributes, JsonGenerator json) {
        if (!attributes.isEmpty()) {
            write(attributes, json.writeName(name));
        }
    }

    /** A document must not repeat a name. The last value counts. */
    private static void write(List<KeyValue> members, JsonGenerator json) {
        Map<String, AnyValue> byName = LinkedHashMap.newLinkedHashMap(members.size());
        members.forEach(member -> byName.put(member.getKey(), member.getValue()));
        json.writeStartObject();
        byName.forEach((name, value) -> write(value, json.writeName(name)));
        json.writeEndObject();
    }

    private static void write(AnyValue value, JsonGenerator json) {
        switch (value.getValueCase()) {
            case STRING_VALUE -> json.writeString(value.getStringValue());
            case BOOL_VALUE -> json.writeBoolean(value.getBoolValue());
            case INT_VALUE -> json.writeNumber(value.getIntValue());
            case DOUBLE_VALUE -> json.writeNumber(value.getDoubleValue());
            case BYTES_VALUE -> json.writeBinary(value.getBytesValue().toByteArray());
            case KVLIST_VALUE -> write(value.getKvlistValue().getValuesList(), json);
            case ARRAY_VALUE -> {
                json.writeStartArray();
                value.getArrayValue().getValuesList().forEach(element -> write(element, json));
                json.writeEndArray();
            }
            // Only profiles have a table of strings. OTLP tells the receivers of logs to treat an index as no value.
            case VALUE_NOT_SET, STRING_VALUE_STRINDEX -> json.writeNull();
        }
    }
}
