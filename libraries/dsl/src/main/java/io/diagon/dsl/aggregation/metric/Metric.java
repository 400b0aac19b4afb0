package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.common.ValueFormat;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * An aggregation without buckets: its request, its merge, its values and its response. The order of buckets,
 * {@code buckets_path} and the response read the same values. It does not change once {@link Metrics} lists it.
 */
public final class Metric {
    /** The name of the only value of a metric such as {@code avg}. */
    public static final String VALUE = "value";

    /** Sets the result of some shards, which can be merged again. Without any, it sets that of an empty index. */
    public interface Merger {
        void merge(Aggregation request, List<EncodedPartial> shards, PartialAggregation.Builder merged);
    }

    /** Returns NaN if there are too few documents. */
    interface Reader {
        double read(Aggregation request, PartialAggregation result);
    }

    private final AggregationType type;
    private final Map<String, Reader> values = new LinkedHashMap<>();
    private Function<String, @Nullable Reader> otherValues = _ -> null;
    private BiPredicate<Aggregation, String> canOrderBy =
            (request, name) -> !request.hasPipeline() && values.containsKey(name);
    private Function<Aggregation, String> format = _ -> "";
    private Consumer<MetricWriter> writer = out -> out.writeFinite(VALUE);
    private Function<Aggregation, String> typedKey;
    private @Nullable Merger merger;

    Metric(AggregationType type) {
        this.type = type;
        this.typedKey = _ -> type.name();
    }

    /** The parameters are those of {@link AggregationType#of}. */
    static <B> Metric of(String name, String example, Members<B> members, Function<Aggregation.Builder, B> start) {
        return new Metric(AggregationType.of(name, example, members, start));
    }

    Metric mergedBy(Merger associative) {
        merger = associative;
        return this;
    }

    Metric value(String name, Reader reader) {
        values.put(name, reader);
        return this;
    }

    /** For names that depend on the request, or that cannot order buckets. The function returns null for no value. */
    Metric otherValues(Function<String, @Nullable Reader> find) {
        otherValues = find;
        return this;
    }

    /** By default, each {@link #value} can order buckets. */
    Metric ordersBy(BiPredicate<Aggregation, String> isAllowed) {
        canOrderBy = isAllowed;
        return this;
    }

    Metric ordersNotBy(Predicate<String> isRefused) {
        return ordersBy(canOrderBy.and((_, name) -> !isRefused.test(name)));
    }

    /** By default, the texts of the values have the format of the field. */
    Metric formattedBy(Function<Aggregation, String> pattern) {
        format = pattern;
        return this;
    }

    /** By default, the response has {@link #VALUE}. */
    Metric writtenBy(Consumer<MetricWriter> members) {
        writer = members;
        return this;
    }

    /** By default, {@code typed_keys} uses the name of the type. */
    Metric typedAs(Function<Aggregation, String> prefix) {
        typedKey = prefix;
        return this;
    }

    /** Its request. */
    public AggregationType type() {
        return type;
    }

    /** A pipeline aggregation has none, because shards never see it. */
    public Merger merger() {
        return Objects.requireNonNull(merger);
    }

    /** The names of the values that every request of this type has. */
    public Set<String> valueNames() {
        return Collections.unmodifiableSet(values.keySet());
    }

    /** Whether the engine can order buckets by this value. */
    public boolean canOrderBy(Aggregation request, String name) {
        return canOrderBy.test(request, name);
    }

    /**
     * Returns a value, or NaN if there are too few documents.
     *
     * @throws SearchException with status 400 if there is no such value
     */
    public double read(Aggregation request, String name, PartialAggregation result) {
        Reader reader = values.get(name);
        reader = reader == null ? otherValues.apply(name) : reader;
        if (reader == null) {
            throw unknown(name);
        }
        return reader.read(request, result);
    }

    /** The prefix of the result's name with {@code typed_keys}. */
    public String typedKey(Aggregation request) {
        return typedKey.apply(request);
    }

    /** Formats the values of the results that have this format of their field. */
    public ValueFormatter formatter(Aggregation request, ValueFormat field) {
        return new ValueFormatter(field, format.apply(request), ZoneOffset.UTC);
    }

    /** Writes the result as members of the current object. */
    public void write(Aggregation request, PartialAggregation result, ValueFormatter formatter, JsonGenerator json) {
        writer.accept(new MetricWriter(this, request, result, formatter, json));
    }

    static SearchException unknown(String property) {
        return SearchException.invalid("The aggregation has no value [" + property + "], or several");
    }
}
