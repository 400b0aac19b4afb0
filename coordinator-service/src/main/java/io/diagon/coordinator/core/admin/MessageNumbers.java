package io.diagon.coordinator.core.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The numeric fields of a message by their dotted names, so that those of several processes can be added. */
record MessageNumbers(Map<String, Double> byPath) {
    static MessageNumbers of(Message message, Stream<String> paths) {
        return new MessageNumbers(paths.collect(Collectors.toMap(path -> path, path -> get(message, path))));
    }

    private static double get(Message message, String path) {
        String[] names = path.split("\\.", 2);
        Object value = message.getField(message.getDescriptorForType().findFieldByName(names[0]));
        return value instanceof Message inner ? get(inner, names[1]) : ((Number) value).doubleValue();
    }

    <B extends Message.Builder> B setIn(B message) {
        byPath.forEach((path, value) -> set(message, path, value));
        return message;
    }

    private static void set(Message.Builder message, String path, double value) {
        String[] names = path.split("\\.", 2);
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(names[0]);
        switch (field.getJavaType()) {
            case MESSAGE -> set(message.getFieldBuilder(field), names[1], value);
            case LONG -> message.setField(field, (long) value);
            default -> message.setField(field, value);
        }
    }
}
