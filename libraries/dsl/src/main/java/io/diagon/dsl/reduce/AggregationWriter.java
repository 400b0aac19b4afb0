package io.diagon.dsl.reduce;

import com.google.common.base.CaseFormat;
import com.google.protobuf.ByteString;
import io.diagon.dsl.RequestParts;
import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.dsl.aggregation.metric.TopHitsMetric;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.FetchedHits;
import io.diagon.protocol.search.InnerHits;
import io.diagon.text.LowerCase;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import tools.jackson.core.JsonGenerator;

/** Writes the merged aggregation results into a response. */
public final class AggregationWriter {
    /** Writes the result of a {@code top_hits} aggregation. Gets the same request object for all buckets. */
    @FunctionalInterface
    public interface TopHitsWriter {
        void write(InnerHits request, FetchedHits hits);
    }

    /** A formatter with a pattern costs far more than a value, so the buckets share it. */
    private record Formatter(ValueFormat field, ValueFormatter values) {}

    private final JsonGenerator json;
    private final TopHitsWriter topHits;
    private final IdentityHashMap<Aggregation, InnerHits> topHitsRequests = new IdentityHashMap<>();
    private final IdentityHashMap<Aggregation, Formatter> formatters = new IdentityHashMap<>();
    private final boolean typedKeys;
    private final BucketWriter buckets;

    /**
     * @param typedKeys whether names have their type as a prefix, such as {@code avg#price}. Some clients need it to
     *     deserialize responses.
     */
    public AggregationWriter(JsonGenerator json, boolean typedKeys, TopHitsWriter topHits) {
        this.topHits = topHits;
        this.json = json;
        this.typedKeys = typedKeys;
        this.buckets = new BucketWriter(json, this);
    }

    /** Writes the results as members of the current object. */
    public void write(List<Aggregation> aggregations, List<PartialAggregation> partials) {
        for (int i = 0; i < aggregations.size(); i++) {
            write(aggregations.get(i), partials.get(i));
        }
    }

    private void write(Aggregation aggregation, PartialAggregation partial) {
        if (partial.getKindCase() == PartialAggregation.KindCase.KIND_NOT_SET) {
            return; // a pipeline aggregation without a result for this bucket
        }
        json.writeName(typedKeys ? typeKey(aggregation, partial) + '#' + aggregation.getName() : aggregation.getName());
        json.writeStartObject();
        ByteString meta = aggregation.getMeta();
        if (!meta.isEmpty()) {
            RawJson.write(json.writeName("meta"), meta);
        }
        switch (aggregation.getKindCase()) {
            case TERMS -> buckets.terms(aggregation, partial);
            case COMPOSITE -> buckets.composite(aggregation, partial);
            case HISTOGRAM, DATE_HISTOGRAM -> buckets.histogram(aggregation, partial);
            case AUTO_HISTOGRAM -> buckets.autoHistogram(aggregation, partial);
            case RANGE -> buckets.ranges(aggregation, partial);
            case FILTERS, NESTED, SAMPLER, JOIN -> buckets.filters(aggregation, partial);
            case TOP_HITS ->
                topHits.write(
                        topHitsRequests.computeIfAbsent(aggregation, RequestParts::topHits),
                        TopHitsMetric.hits(partial));
            default -> writeMetric(aggregation, partial);
        }
        json.writeEndObject();
    }

    private void writeMetric(Aggregation aggregation, PartialAggregation partial) {
        Metric metric = Objects.requireNonNull(Metrics.find(aggregation));
        Formatter formatter = formatters.get(aggregation);
        if (formatter == null || !formatter.field.equals(partial.getFormat())) {
            formatter = new Formatter(partial.getFormat(), metric.formatter(aggregation, partial.getFormat()));
            formatters.put(aggregation, formatter);
        }
        metric.write(aggregation, partial, formatter.values, json);
    }

    private static String typeKey(Aggregation aggregation, PartialAggregation partial) {
        TermsKind kind = TermsKind.of(aggregation.getTerms());
        if (kind == TermsKind.RARE_TERMS) {
            String key = termsKey(partial);
            return partial.hasFormat() ? key.charAt(0) + "rareterms" : key;
        }
        if (aggregation.hasTerms() && (kind == TermsKind.TERMS || kind.isSignificant())) {
            return (kind.isSignificant() ? "sig" : "") + termsKey(partial);
        }
        if (aggregation.hasSampler()) {
            return "sampler";
        }
        Metric metric = Metrics.find(aggregation);
        return metric == null ? typeName(aggregation) : metric.typedKey(aggregation);
    }

    /** Returns the name that error messages have for a result, such as {@code LongTerms}. */
    public static String className(Aggregation aggregation, PartialAggregation partial) {
        if (aggregation.hasTerms() && !TermsKind.of(aggregation.getTerms()).isGrid()) {
            String prefix =
                    switch (termsKey(partial)) {
                        case "lterms" -> "Long";
                        case "dterms" -> "Double";
                        case "ulterms" -> "UnsignedLong";
                        default -> "String";
                    };
            return prefix + "Terms";
        }
        return "Internal" + CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, typeName(aggregation));
    }

    private static String termsKey(PartialAggregation partial) {
        ValueFormat.Kind kind = partial.getFormat().getKind();
        return switch (kind) {
            case LONG, BOOLEAN, DATE, DATE_NANOS -> "lterms";
            case DOUBLE -> "dterms";
            case UNSIGNED_LONG -> "ulterms";
            case KIND_UNSPECIFIED, STRING, IP, GEO_POINT, UNRECOGNIZED -> "sterms";
        };
    }

    /** Returns the name of the aggregation type in requests, such as {@code date_range}. */
    static String typeName(Aggregation aggregation) {
        String single = aggregation.getFilters().getSingleBucketType();
        if (!single.isEmpty()) {
            return single;
        }
        if (aggregation.hasTerms()) {
            return LowerCase.of(TermsKind.of(aggregation.getTerms()).name());
        }
        if (aggregation.getNested().getReverse()) {
            return "reverse_nested";
        }
        if (aggregation.hasJoin()) {
            return aggregation.getJoin().getParent() ? "parent" : "children";
        }
        if (aggregation.getRange().getIp()) {
            return "ip_range";
        }
        if (aggregation.hasAutoHistogram()) {
            return aggregation.getAutoHistogram().getDate() ? "auto_date_histogram" : "variable_width_histogram";
        }
        if (aggregation.getSampler().hasSource()) {
            return "diversified_sampler";
        }
        if (aggregation.getRange().hasDistance()) {
            return "geo_distance";
        }
        if (aggregation.hasPipeline()) {
            return LowerCase.of(aggregation.getPipeline().getType().name());
        }
        boolean dates = aggregation.hasRange() && aggregation.getRange().getDate();
        return dates ? "date_range" : LowerCase.of(aggregation.getKindCase().name());
    }
}
