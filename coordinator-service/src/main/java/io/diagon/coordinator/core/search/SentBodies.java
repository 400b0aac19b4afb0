package io.diagon.coordinator.core.search;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchBody;
import java.util.List;
import java.util.Set;

/**
 * Checks a body that another cluster has parsed. It may have only the fields that SQL and the inner hits of
 * {@code collapse} use. Some others would lift a limit or a restriction, and so may any future field.
 */
final class SentBodies {
    private static final Set<String> BODY = names("""
        shard from fetch source timeout_millis pit_id return_total_hits aggregations name names_size names_from""");
    private static final Set<String> SHARD = names("""
        query post_filter size sort search_after track_total_hits_up_to aggregations now_millis track_scores
        collapse_field complete_fields""");
    private static final Set<String> FETCH = names("""
        source version seq_no_and_primary_term docvalue_fields stored_fields highlight fields explain source_filter
        script_fields without_ids""");
    private static final Set<String> AGGREGATION = names("name table");

    private SentBodies() {}

    private static Set<String> names(String words) {
        return Set.of(words.split("\\s", -1));
    }

    /** Returns the body without its rules, because this cluster adds its own. */
    static SearchBody checked(SearchBody sent) {
        SearchBody body = sent.toBuilder()
                .setShard(sent.getShard().toBuilder().clearRules())
                .build();
        requireKnown(body);
        allowOnly(body, BODY);
        allowOnly(body.getShard(), SHARD);
        allowOnly(body.getFetch(), FETCH);
        body.getAggregationsList().forEach(aggregation -> allowOnly(aggregation, AGGREGATION));
        body.getShard().getAggregationsList().forEach(aggregation -> allowOnly(aggregation, AGGREGATION));
        return body;
    }

    /** A size that is negative in Java would pass each limit, and be huge in the engine. */
    private static void allowOnly(Message message, Set<String> names) {
        message.getAllFields().forEach((field, value) -> {
            if (!names.contains(field.getName()) || (value instanceof Integer size && size < 0)) {
                throw forbidden(field.getFullName());
            }
        });
    }

    /** Protobuf keeps unknown fields and unknown numbers of enums, and would pass them to the engine. */
    private static void requireKnown(Object value) {
        switch (value) {
            case Message message
            when message.getUnknownFields().getSerializedSize() > 0 ->
                throw forbidden(message.getDescriptorForType().getFullName());
            case Message message -> message.getAllFields().values().forEach(SentBodies::requireKnown);
            case List<?> elements -> elements.forEach(SentBodies::requireKnown);
            case EnumValueDescriptor constant
            when constant.getIndex() < 0 -> throw forbidden(constant.getType().getFullName());
            default -> {}
        }
    }

    private static SearchException forbidden(String name) {
        return SearchException.invalid("the search of another cluster has a forbidden value [" + name + "]");
    }
}
