package io.diagon.dsl.aggregation;

import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.TermsAggregation;
import java.util.List;

/** Parses {@code include} and {@code exclude} of aggregations on terms. */
final class IncludeExclude {
    private IncludeExclude() {}

    static void include(Json value, TermsAggregation.Builder terms) {
        if (value.isArray()) {
            value.elements().forEach(element -> terms.addIncludeValues(element.asValue()));
            terms.setIncludesNothing(value.elements().isEmpty());
        } else if (value.isObject() && !value.members().containsKey("pattern")) {
            partition(value, terms);
        } else {
            terms.setIncludeRegexp(pattern(value));
        }
        requireSameKind(value, terms);
    }

    private static void requireSameKind(Json value, TermsAggregation.Builder terms) {
        boolean values = terms.getIncludeValuesCount() + terms.getExcludeValuesCount() > 0;
        if (values && !(terms.getIncludeRegexp() + terms.getExcludeRegexp()).isEmpty()) {
            throw value.invalid("Cannot mix a regex-based include with a set-based method");
        }
    }

    /** Reads {@code {"partition": 0, "num_partitions": 10}}. */
    private static void partition(Json value, TermsAggregation.Builder terms) {
        value.members().forEach((key, number) -> {
            if (!key.equals("partition") && !key.equals("num_partitions")) {
                throw number.malformed("Unknown parameter in Include/Exclude clause: " + key);
            }
        });
        int partition = number(value, "partition");
        int partitions = number(value, "num_partitions");
        if (partition < 0 || partition >= partitions) {
            throw value.invalid("Partition must be >=0 and < numPartition which is " + partitions);
        }
        terms.setPartition(partition).setNumPartitions(partitions);
        if (!terms.getExcludeRegexp().isEmpty() || terms.getExcludeValuesCount() > 0) {
            throw value.invalid("Cannot specify any excludes when using a partition-based include");
        }
    }

    private static int number(Json value, String key) {
        Json number = value.members().get(key);
        if (number == null) {
            throw value.invalid("Missing [" + key + "] parameter for partition-based include");
        }
        return number.asInt();
    }

    static void exclude(Json value, TermsAggregation.Builder terms) {
        if (terms.getNumPartitions() > 0) {
            throw value.invalid("Cannot specify any excludes when using a partition-based include");
        }
        if (value.isArray()) {
            value.elements().forEach(element -> terms.addExcludeValues(element.asValue()));
        } else {
            terms.setExcludeRegexp(pattern(value));
        }
        requireSameKind(value, terms);
    }

    private static String pattern(Json value) {
        if (value.isObject()) {
            Json pattern = value.members().get("pattern");
            if (pattern == null) {
                throw value.invalid("terms aggregations do not support "
                        + List.copyOf(value.members().keySet()) + " in [include]");
            }
            return pattern.asText();
        }
        return value.asText();
    }
}
