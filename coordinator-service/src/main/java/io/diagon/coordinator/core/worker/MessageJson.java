package io.diagon.coordinator.core.worker;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.dsl.json.Json;
import io.diagon.script.runtime.SharedJsonFactory;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** The format of the messages of {@link NodeProcesses}: records, collections and {@link Json}. */
final class MessageJson {
    private static final JsonMapper MAPPER = JsonMapper.builder(new SharedJsonFactory(JsonFactory.builder()))
            .addModule(new SimpleModule()
                    .addSerializer(Json.class, new ValueSerializer<>() {
                        @Override
                        public void serialize(Json value, JsonGenerator json, SerializationContext context) {
                            value.writeTo(json);
                        }
                    })
                    .addDeserializer(Json.class, new ValueDeserializer<>() {
                        @Override
                        public Json deserialize(JsonParser parser, DeserializationContext context) {
                            return Json.read(parser);
                        }
                    }))
            .build();

    private MessageJson() {}

    static ByteString write(Object value) {
        return UnsafeByteOperations.unsafeWrap(MAPPER.writeValueAsBytes(value));
    }

    static <T> T add(Object older, T newer, Class<T> type) {
        if (older instanceof Json one && newer instanceof Json other) {
            return type.cast(Sums.add(one, other)); // shares the branches of both trees
        }
        return read(write(Sums.add(read(write(older), Json.class), read(write(newer), Json.class))), type);
    }

    static <T> T read(ByteString json, Class<T> type) {
        return MAPPER.readValue(json.newInput(), type);
    }
}
