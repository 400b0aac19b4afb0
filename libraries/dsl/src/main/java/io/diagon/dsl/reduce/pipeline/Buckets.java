package io.diagon.dsl.reduce.pipeline;

import io.diagon.dsl.reduce.BucketKeys;
import io.diagon.dsl.reduce.TermsKind;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.FiltersPartial;
import io.diagon.protocol.aggregation.HistogramPartial;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.RangePartial;
import io.diagon.protocol.aggregation.TermsPartial;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/** The buckets of a reduced aggregation, which pipeline aggregations read and change. */
public final class Buckets {
    /**
     * One bucket.
     *
     * @param position where the reduced aggregation has it; -1 if a pipeline aggregation added it
     * @param key a number or a text; the key of a date histogram is a double
     * @param results of the sub-aggregations, in the order of the request
     */
    record Bucket(int position, Comparable<?> key, long docCount, List<PartialAggregation> results) {}

    private final Aggregation aggregation;
    private final PartialAggregation reduced;
    private final BucketKeys keys;
    List<Bucket> all = new ArrayList<>();

    /** @param reduced has the results of all sub-aggregations, or of those that are no pipeline aggregations */
    Buckets(Aggregation aggregation, PartialAggregation reduced) {
        this.aggregation = aggregation;
        this.reduced = reduced;
        this.keys = new BucketKeys(aggregation, reduced);
        switch (reduced.getKindCase()) {
            case TERMS -> {
                List<TermsPartial.Bucket> buckets = reduced.getTerms().getBucketsList();
                for (int i = 0; i < buckets.size(); i++) {
                    TermsPartial.Bucket bucket = buckets.get(i);
                    add(i, key(bucket), bucket.getDocCount(), bucket.getSubAggregationsList());
                }
            }
            case HISTOGRAM -> {
                HistogramPartial histogram = reduced.getHistogram();
                boolean dates = BucketKeys.areDates(aggregation);
                for (int i = 0; i < histogram.getDocCountsCount(); i++) {
                    double key = dates ? histogram.getLongKeys(i) : histogram.getKeys(i);
                    addFlat(i, key, histogram.getDocCountsList(), histogram.getSubAggregationsList());
                }
            }
            case RANGE -> {
                RangePartial ranges = reduced.getRange();
                for (int i = 0; i < ranges.getDocCountsCount(); i++) {
                    addFlat(i, keys.range(ranges, i), ranges.getDocCountsList(), ranges.getSubAggregationsList());
                }
            }
            case FILTERS -> {
                FiltersPartial filters = reduced.getFilters();
                for (int i = 0; i < filters.getDocCountsCount(); i++) {
                    String key = keys.filter(filters.getPositions(i));
                    addFlat(i, key, filters.getDocCountsList(), filters.getSubAggregationsList());
                }
            }
            default -> {} // a metric, or no result
        }
    }

    private void addFlat(int i, Comparable<?> key, List<Long> docCounts, List<PartialAggregation> results) {
        int each = results.size() / docCounts.size();
        add(i, key, docCounts.get(i), results.subList(i * each, (i + 1) * each));
    }

    private void add(int i, Comparable<?> key, long docCount, List<PartialAggregation> results) {
        all.add(new Bucket(i, key, docCount, new ArrayList<>(results)));
    }

    private Comparable<?> key(TermsPartial.Bucket bucket) {
        if (TermsKind.of(aggregation.getTerms()).isGrid()) {
            return keys.term(bucket);
        }
        return switch (bucket.getKeyCase()) {
            case LONG_KEY -> bucket.getLongKey();
            case DOUBLE_KEY -> bucket.getDoubleKey();
            case UNSIGNED_LONG_KEY -> new BigInteger(keys.term(bucket));
            case STRING_KEY, KEY_NOT_SET -> keys.term(bucket);
        };
    }

    static boolean areIn(PartialAggregation reduced) {
        return switch (reduced.getKindCase()) {
            case TERMS, HISTOGRAM, RANGE, FILTERS -> true;
            default -> false;
        };
    }

    /** Whether an aggregation can have several buckets. */
    public static boolean isMultiBucket(Aggregation aggregation) {
        return switch (aggregation.getKindCase()) {
            case TERMS, COMPOSITE, HISTOGRAM, DATE_HISTOGRAM, AUTO_HISTOGRAM, RANGE -> true;
            case FILTERS -> aggregation.getFilters().getSingleBucketType().isEmpty();
            default -> false;
        };
    }

    Aggregation aggregation() {
        return aggregation;
    }

    /** Maps the key of a histogram's bucket to the next key. */
    DoubleUnaryOperator nextKey() {
        return keys.next();
    }

    String keyAsText(Bucket bucket) {
        return switch (bucket.key()) {
            case String text -> text;
            case Double key when !aggregation.hasTerms() -> keys.histogram(key);
            default -> keys.term(reduced.getTerms().getBuckets(bucket.position()));
        };
    }

    /** Returns the aggregation with these buckets. */
    PartialAggregation toPartial() {
        PartialAggregation.Builder partial = reduced.toBuilder();
        switch (reduced.getKindCase()) {
            case TERMS -> {
                TermsPartial.Builder terms = partial.getTermsBuilder().clearBuckets();
                for (Bucket bucket : all) {
                    terms.addBuckets(reduced.getTerms().getBuckets(bucket.position()).toBuilder()
                            .clearSubAggregations()
                            .addAllSubAggregations(bucket.results()));
                }
            }
            case HISTOGRAM -> {
                HistogramPartial old = reduced.getHistogram();
                HistogramPartial.Builder histogram =
                        HistogramPartial.newBuilder().setInterval(old.getInterval());
                for (Bucket bucket : all) {
                    double key = (Double) bucket.key();
                    if (old.getMinimumsCount() > 0) {
                        histogram
                                .addMinimums(old.getMinimums(bucket.position()))
                                .addMaximums(old.getMaximums(bucket.position()));
                    }
                    if (BucketKeys.areDates(aggregation)) {
                        histogram.addLongKeys((long) key);
                    } else {
                        histogram.addKeys(key);
                    }
                    histogram.addDocCounts(bucket.docCount()).addAllSubAggregations(bucket.results());
                }
                partial.setHistogram(histogram);
            }
            case RANGE -> {
                RangePartial ranges = reduced.getRange();
                RangePartial.Builder changed = RangePartial.newBuilder();
                for (Bucket bucket : all) {
                    int i = bucket.position();
                    changed.addDocCounts(bucket.docCount())
                            .addAllSubAggregations(bucket.results())
                            .addFrom(ranges.getFrom(i))
                            .addTo(ranges.getTo(i))
                            .addPositions(ranges.getPositions(i));
                }
                partial.setRange(changed);
            }
            case FILTERS -> {
                FiltersPartial.Builder changed = FiltersPartial.newBuilder();
                for (Bucket bucket : all) {
                    changed.addDocCounts(bucket.docCount())
                            .addAllSubAggregations(bucket.results())
                            .addPositions(reduced.getFilters().getPositions(bucket.position()));
                }
                partial.setFilters(changed);
            }
            default -> {}
        }
        return partial.build();
    }
}
