package io.diagon.master.rpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.diagon.error.SearchException;
import java.util.List;
import java.util.Set;

/**
 * Limits each text in the command of a user. Nothing limits the heap of a decision, and a decider may copy a name or a
 * path for each level of a mapping. A new field of a command has this limit by default.
 */
final class CommandTexts {
    private static final int MAX_LENGTH = 1 << 16;

    /** Deciders only compare and store these: settings, word lists, routings, scripts, roles and failures. */
    private static final Set<String> OPAQUE =
            Set.of("value", "values", "search_routing", "source", "definition", "reason", "failure");

    private CommandTexts() {}

    /** Fails with ILLEGAL_ARGUMENT if the message, or one in it, has a longer text. */
    static void check(Message message) {
        message.getAllFields().forEach((field, value) -> {
            if (field.isRepeated()) {
                ((List<?>) value).forEach(element -> check(field, element));
            } else {
                check(field, value);
            }
        });
    }

    private static void check(FieldDescriptor field, Object value) {
        if (value instanceof Message inner) {
            check(inner);
        } else if (value instanceof String text && text.length() > MAX_LENGTH && !OPAQUE.contains(field.getName())) {
            throw SearchException.invalid(
                    "a text has more than [" + MAX_LENGTH + "] characters [" + field.getName() + "]");
        }
    }
}
