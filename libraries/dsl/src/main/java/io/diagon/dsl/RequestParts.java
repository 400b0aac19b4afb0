package io.diagon.dsl;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.search.InnerHits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The walk over a parsed request. It follows the descriptors of the messages, so it finds a query wherever the
 * protocol allows one. That takes microseconds for each message, which is too slow for a check of every search.
 */
public final class RequestParts {
    private RequestParts() {}

    /** The messages directly within this one. */
    public static List<Message> children(Message message) {
        List<Message> children = new ArrayList<>();
        message.getAllFields().forEach((field, value) -> {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                (field.isRepeated() ? (List<?>) value : List.of(value)).forEach(each -> children.add((Message) each));
            }
        });
        if (message instanceof Aggregation aggregation && aggregation.hasTopHits()) {
            children.add(topHits(aggregation));
        }
        return children;
    }

    /** Whether the message, or one at any depth within it, fulfills the condition. */
    public static boolean anyMatch(Message message, Predicate<Message> condition) {
        return condition.test(message) || children(message).stream().anyMatch(child -> anyMatch(child, condition));
    }

    /** The request of a {@code top_hits} aggregation, which the protocol has as bytes. */
    public static InnerHits topHits(Aggregation aggregation) {
        RequestScope.current().read(aggregation.getTopHits().size());
        try {
            return InnerHits.parseFrom(aggregation.getTopHits());
        } catch (InvalidProtocolBufferException malformed) {
            throw new SearchException(ErrorCode.INTERNAL, "top_hits request is malformed", malformed);
        }
    }
}
