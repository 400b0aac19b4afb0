package io.diagon.dsl.reduce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.AutoHistogramAggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.CalendarUnit;
import io.diagon.protocol.aggregation.CardinalityPartial;
import io.diagon.protocol.aggregation.CompositeValue;
import io.diagon.protocol.aggregation.HistogramAggregation;
import io.diagon.protocol.aggregation.HistogramPartial;
import io.diagon.protocol.aggregation.KeySource;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.PercentilesAggregation;
import io.diagon.protocol.aggregation.PercentilesPartial;
import io.diagon.protocol.aggregation.RangeAggregation;
import io.diagon.protocol.aggregation.RangePartial;
import io.diagon.protocol.aggregation.StatsPartial;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.query.Query;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Over 400 lines, because the tests share the results of shards that they build. */
class AggregationReducerTest {
    private static final long[] SEEDS = {1, 42, 4711};
    private static final double[] QUANTILES = {0.01, 0.25, 0.5, 0.75, 0.99};

    @Test
    void statsOfSeveralShardsEqualStatsOfOneShard() {
        for (long seed : SEEDS) {
            Random random = new Random(seed);
            double[] values = random.doubles(500, -1000, 1000).toArray();
            Aggregation stats = Aggregation.newBuilder()
                    .setStats(ValueSource.getDefaultInstance())
                    .build();
            List<PartialAggregation> shards = new ArrayList<>();
            for (double[] part : split(values, random)) {
                shards.add(stats(part));
            }
            StatsPartial one = stats(values).getStats();
            Collections.shuffle(shards, random);

            StatsPartial merged = merge(stats, shards).getStats();

            assertThat(merged.getCount()).as("seed %d", seed).isEqualTo(one.getCount());
            assertThat(merged.getMin()).isEqualTo(one.getMin());
            assertThat(merged.getMax()).isEqualTo(one.getMax());
            assertThat(merged.getSum()).isCloseTo(one.getSum(), within(1e-8));
            assertThat(merged.getSumOfSquares())
                    .isCloseTo(one.getSumOfSquares(), within(one.getSumOfSquares() * 1e-12));
        }
    }

    @Test
    void theValuesOfCompositeKeysCostHeap() {
        int sources = 100;
        Aggregation.Builder multiTerms = Aggregation.newBuilder();
        multiTerms
                .getTermsBuilder()
                .setSize(1)
                .addAllKeySources(Collections.nCopies(sources, KeySource.getDefaultInstance()))
                .addOrderBuilder();
        PartialAggregation.Builder shard = PartialAggregation.newBuilder();
        for (int key = 0; key < 100; key++) {
            shard.getTermsBuilder()
                    .addBucketsBuilder()
                    .setDocCount(1)
                    .addAllCompositeKey(Collections.nCopies(
                            sources,
                            CompositeValue.newBuilder().setLongValue(key).build()));
        }
        PartialReduce reduce = new PartialReduce(List.of(multiTerms.build()), MemoryAccount.upTo(1 << 20));
        reduce.add(0, List.of(shard.build().toByteString()));
        reduce.add(1, List.of(shard.build().toByteString()));

        assertThatThrownBy(reduce::merge).hasMessageContaining("Data too large");
    }

    @Test
    void automaticHistogramDoesNotCountMillionsOfYears() {
        Aggregation histogram = Aggregation.newBuilder()
                .setAutoHistogram(
                        AutoHistogramAggregation.newBuilder().setDate(true).setBuckets(10))
                .build();
        HistogramPartial.Builder years = HistogramPartial.newBuilder().setUnit(CalendarUnit.YEAR);
        years.addLongKeys(-2_000_000_000_000_000_000L).addDocCounts(1);
        years.addLongKeys(2_000_000_000_000_000_000L).addDocCounts(1);
        ByteString shard =
                PartialAggregation.newBuilder().setHistogram(years).build().toByteString();
        AggregationReducer reducer = new AggregationReducer(100, (_, _) -> {});

        assertThatThrownBy(() -> reducer.reduce(List.of(histogram), List.of(List.of(shard)), (_, _) -> {}))
                .hasMessageContaining("too many buckets");
    }

    @Test
    void percentilesAscendEvenIfTheRangeOfValuesOverflowsADouble() {
        Aggregation percentiles = Aggregation.newBuilder()
                .setPercentiles(PercentilesAggregation.newBuilder().setCompression(5))
                .build();
        List<PartialAggregation> shards = new ArrayList<>();
        for (int shard = 0; shard < 20; shard++) {
            shards.add(PartialAggregation.newBuilder()
                    .setPercentiles(PercentilesPartial.newBuilder()
                            .addMeans(-1.7e308)
                            .addWeights(3)
                            .addMeans(1.7e308)
                            .addWeights(2)
                            .setMin(-1.7e308)
                            .setMax(1.7e308))
                    .build());
        }

        PartialAggregation merged = merge(percentiles, shards);

        double last = -1.7e308;
        for (int percent = 0; percent <= 100; percent++) {
            double value = percentile(merged.getPercentiles(), percent);
            assertThat(value).as("percentile %d", percent).isBetween(last, 1.7e308);
            last = value;
        }
    }

    @Test
    void aPercentileBetweenTheTwoZerosIsZero() {
        PercentilesPartial zeros = PercentilesPartial.newBuilder()
                .addAllMeans(List.of(0.0, -0.0))
                .addAllWeights(List.of(10.0, 10.0))
                .build();

        assertThat(Math.abs(percentile(zeros, 50))).isZero();
    }

    @Test
    void emptyBucketsCountTowardsMaxBuckets() {
        for (boolean filters : new boolean[] {false, true}) {
            Aggregation nested = Aggregation.getDefaultInstance();
            for (int level = 0; level < 20; level++) {
                Aggregation.Builder outer = Aggregation.newBuilder();
                if (level > 0) {
                    outer.addSubAggregations(nested);
                }
                for (int i = 0; i < 4; i++) {
                    if (filters) {
                        outer.getFiltersBuilder().addFilters(Query.getDefaultInstance());
                    } else {
                        outer.getRangeBuilder().addRangesBuilder().setFrom(i);
                    }
                }
                nested = outer.build();
            }
            Aggregation request = nested;

            assertThatThrownBy(() -> merge(request, List.of()))
                    .isInstanceOf(SearchException.class)
                    .hasMessageContaining("Trying to create too many buckets");
        }
    }

    @Test
    void mergedTermsDoNotDependOnTheOrderOfShards() {
        Aggregation terms = terms(1000);
        for (long seed : SEEDS) {
            Random random = new Random(seed);
            List<PartialAggregation> shards = new ArrayList<>();
            Map<String, Long> expected = new TreeMap<>();
            for (int shard = 0; shard < 5; shard++) {
                Map<String, Long> counts = new TreeMap<>();
                for (int i = 0; i < 50; i++) {
                    String key = "k" + random.nextInt(30);
                    counts.merge(key, 1L, Long::sum);
                    expected.merge(key, 1L, Long::sum);
                }
                shards.add(terms(counts, 0, 0));
            }
            PartialAggregation flat = merge(terms, shards);
            Collections.shuffle(shards, random);
            PartialAggregation shuffled = merge(terms, shards);

            assertThat(shuffled).as("seed %d", seed).isEqualTo(flat);
            Map<String, Long> counts = new TreeMap<>();
            flat.getTerms()
                    .getBucketsList()
                    .forEach(bucket -> counts.put(bucket.getStringKey().toStringUtf8(), bucket.getDocCount()));
            assertThat(counts).isEqualTo(expected);
        }
    }

    @Test
    void droppedTermsAddToOtherDocCountAndToTheError() {
        PartialAggregation first = terms(Map.of("a", 10L, "b", 5L), 7, 5);
        PartialAggregation second = terms(Map.of("a", 4L, "c", 3L), 2, 3);

        TermsPartial merged = merge(terms(1), List.of(first, second)).getTerms();

        assertThat(merged.getBucketsList()).hasSize(1);
        assertThat(merged.getBuckets(0).getDocCount()).isEqualTo(14);
        assertThat(merged.getBuckets(0).getDocCountError()).isZero();
        assertThat(merged.getSumOtherDocCount()).isEqualTo(7 + 2 + 5 + 3);
        assertThat(merged.getDocCountErrorUpperBound()).isEqualTo(8);
    }

    @Test
    void histogramsGetEmptyBucketsInGapsAndExtendedBounds() {
        Aggregation histogram = Aggregation.newBuilder()
                .setHistogram(HistogramAggregation.newBuilder()
                        .setInterval(5)
                        .setExtendedMin(-3)
                        .setExtendedMax(22)
                        .addOrder(BucketOrder.newBuilder().setPath("_key").setAscending(true)))
                .build();
        PartialAggregation first = histogram(new double[] {0, 15}, 1, 2);
        PartialAggregation second = histogram(new double[] {0}, 4);

        HistogramPartial merged = merge(histogram, List.of(first, second)).getHistogram();

        assertThat(merged.getKeysList()).containsExactly(-5d, 0d, 5d, 10d, 15d, 20d);
        assertThat(merged.getDocCountsList()).containsExactly(0L, 5L, 0L, 0L, 2L, 0L);
    }

    @Test
    void dateRangesInEmptyBucketsHaveTheBoundsOfTheShards() {
        Aggregation dates = Aggregation.newBuilder()
                .setRange(RangeAggregation.newBuilder()
                        .setDate(true)
                        .addRanges(RangeAggregation.Range.newBuilder().setFromDate("2020-04")))
                .build();
        Aggregation histogram = Aggregation.newBuilder()
                .setHistogram(HistogramAggregation.newBuilder().setInterval(1))
                .addSubAggregations(dates)
                .build();
        PartialAggregation known = PartialAggregation.newBuilder()
                .setRange(RangePartial.newBuilder()
                        .addFrom(1_585_699_200_000.0)
                        .addTo(Double.POSITIVE_INFINITY)
                        .addDocCounts(1))
                .build();
        PartialAggregation shard = PartialAggregation.newBuilder()
                .setHistogram(HistogramPartial.newBuilder()
                        .addKeys(0)
                        .addKeys(2)
                        .addDocCounts(1)
                        .addDocCounts(1)
                        .addSubAggregations(known)
                        .addSubAggregations(known))
                .build();

        HistogramPartial merged = merge(histogram, List.of(shard)).getHistogram();

        assertThat(merged.getDocCountsList()).containsExactly(1L, 0L, 1L);
        RangePartial empty = merged.getSubAggregations(1).getRange();
        assertThat(empty.getDocCountsList()).containsExactly(0L);
        assertThat(empty.getFromList()).containsExactly(1_585_699_200_000.0);
    }

    @Test
    void percentilesOfMergedDigestsAreAccurate() {
        for (long seed : SEEDS) {
            Random random = new Random(seed);
            double[] values = random.doubles(20_000).map(x -> x * x * 100).toArray();
            PercentilesPartial merged = mergedDigests(split(values, random));

            for (double q : QUANTILES) {
                assertThat(rank(merged, q, values))
                        .as("seed %d, quantile %f", seed, q)
                        .isCloseTo(q, within(0.01));
            }
            assertThat(merged.getMeansCount()).isLessThanOrEqualTo(200);
        }
    }

    @Test
    void percentilesOfThreeShardsAreWithinATenthOfACluster() {
        for (long seed : SEEDS) {
            double[] values = new Random(seed).doubles(60_000).toArray();
            PercentilesPartial merged = mergedDigests(List.of(
                    Arrays.copyOfRange(values, 0, 20_000),
                    Arrays.copyOfRange(values, 20_000, 40_000),
                    Arrays.copyOfRange(values, 40_000, 60_000)));

            for (double q : QUANTILES) {
                double cluster = 2 * Math.PI / 100 * Math.sqrt(q * (1 - q));
                assertThat(rank(merged, q, values))
                        .as("seed %d, quantile %f", seed, q)
                        .isCloseTo(q, within(cluster / 10));
            }
        }
    }

    @Test
    void percentilesOfManyShardsStayAccurate() {
        double[] values = new Random(1).doubles(60_000).toArray();
        PercentilesPartial merged = mergedDigests(IntStream.range(0, 200)
                .mapToObj(shard -> Arrays.copyOfRange(values, shard * 300, shard * 300 + 300))
                .toList());
        for (double q : QUANTILES) {
            assertThat(rank(merged, q, values)).isCloseTo(q, within(0.003));
        }
    }

    @Test
    @Tag("full")
    void theDigestsOfManyBucketsMergeWithinBoundedMemory() {
        Aggregation.Builder request = terms(1).toBuilder();
        request.addSubAggregationsBuilder().getPercentilesBuilder().setCompression(200);
        PartialReduce reduce = new PartialReduce(List.of(request.build()), MemoryAccount.upTo(64 << 20));
        double[] values = new Random(1).doubles(3000).toArray();
        for (int node = 0; node < 100; node++) {
            PartialAggregation.Builder digest = PartialAggregation.newBuilder();
            Arrays.stream(values, node * 30, node * 30 + 30)
                    .sorted()
                    .forEach(value -> digest.getPercentilesBuilder()
                            .setMax(1)
                            .addMeans(value)
                            .addWeights(1));
            PartialAggregation.Builder result = PartialAggregation.newBuilder();
            for (int key = 0; key < 500; key++) {
                result.getTermsBuilder()
                        .addBucketsBuilder()
                        .setLongKey(key)
                        .setDocCount(30)
                        .addSubAggregations(digest);
            }
            reduce.add(node, List.of(result.build().toByteString()));
        }
        PercentilesPartial merged =
                decode(reduce).getTerms().getBuckets(0).getSubAggregations(0).getPercentiles();
        for (double q : QUANTILES) {
            assertThat(rank(merged, q, values)).isCloseTo(q, within(0.003));
        }
    }

    @Test
    void droppedTermsCostMemory() {
        PartialAggregation.Builder shard = PartialAggregation.newBuilder();
        IntStream.range(0, 100_000)
                .forEach(key -> shard.getTermsBuilder().addBucketsBuilder().setLongKey(key));
        assertThatThrownBy(() -> merge(terms(1), List.of(shard.build()))).hasMessageContaining("<reduce_aggs>");
    }

    @Test
    void manyLargeResultsMergeWithinBoundedMemory() {
        PartialReduce reduce = new PartialReduce(List.of(terms(1)), MemoryAccount.upTo(40 << 20));
        ByteString shard = terms(Map.of("a".repeat(100_000), 1L), 0, 0).toByteString();
        for (int ordinal = 0; ordinal < 200; ordinal++) {
            reduce.add(ordinal, List.of(shard));
        }
        assertThat(decode(reduce).getTerms().getBuckets(0).getDocCount()).isEqualTo(200);
    }

    private static PartialAggregation merge(Aggregation aggregation, List<PartialAggregation> shards) {
        return new AggregationReducer(65_535, MemoryAccount.ofDefinition())
                .reduce(List.of(aggregation), collect(aggregation, shards).partials(), (_, _) -> {})
                .getFirst();
    }

    private static PartialAggregation mergeEarly(Aggregation aggregation, List<PartialAggregation> shards) {
        return decode(collect(aggregation, shards));
    }

    private static PartialAggregation decode(PartialReduce reduce) {
        List<EncodedPartial> merged = new ArrayList<>();
        EncodedPartial.addTo(merged, reduce.merge().getFirst());
        return merged.getFirst().decode();
    }

    private static PartialReduce collect(Aggregation aggregation, List<PartialAggregation> shards) {
        PartialReduce reduce = new PartialReduce(List.of(aggregation), (_, _) -> {});
        shards.forEach(shard -> reduce.add(0, List.of(shard.toByteString())));
        return reduce;
    }

    /** Merges a digest of each shard's values. */
    private static PercentilesPartial mergedDigests(List<double[]> shards) {
        Aggregation aggregation = Aggregation.newBuilder()
                .setPercentiles(PercentilesAggregation.newBuilder().setCompression(100))
                .build();
        List<PartialAggregation> digests = new ArrayList<>();
        for (double[] values : shards) {
            PercentilesPartial.Builder all = PercentilesPartial.newBuilder().setCompression(100);
            double[] sorted = values.clone();
            Arrays.sort(sorted);
            for (double value : sorted) {
                all.addMeans(value).addWeights(1);
            }
            all.setMin(sorted.length == 0 ? 0 : sorted[0]);
            all.setMax(sorted.length == 0 ? 0 : sorted[sorted.length - 1]);
            PartialAggregation shard =
                    PartialAggregation.newBuilder().setPercentiles(all).build();
            digests.add(merge(aggregation, List.of(shard, PartialAggregation.getDefaultInstance())));
        }
        return merge(aggregation, List.of(mergeEarly(aggregation, digests))).getPercentiles();
    }

    private static double percentile(PercentilesPartial digest, double percent) {
        Aggregation request = Aggregation.newBuilder()
                .setPercentiles(PercentilesAggregation.getDefaultInstance())
                .build();
        return Metrics.find(request)
                .read(
                        request,
                        Double.toString(percent),
                        PartialAggregation.newBuilder().setPercentiles(digest).build());
    }

    /** Returns the fraction of the values below the quantile. */
    private static double rank(PercentilesPartial digest, double quantile, double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int rank = Arrays.binarySearch(sorted, percentile(digest, 100 * quantile));
        return (rank < 0 ? -rank - 1 : rank) / (double) values.length;
    }

    @Test
    void cardinalityIsExactForSmallSketchesAndCloseForLargeOnes() {
        Aggregation aggregation = Aggregation.newBuilder()
                .setCardinality(io.diagon.protocol.aggregation.CardinalityAggregation.getDefaultInstance())
                .build();
        for (int distinct : new int[] {0, 1, 500, 2_000, 20_000, 300_000}) {
            Random random = new Random(distinct);
            long[] hashes = random.longs(distinct).toArray();
            List<PartialAggregation> shards = new ArrayList<>();
            for (int shard = 0; shard < 3; shard++) {
                CardinalityPartial.Builder partial =
                        CardinalityPartial.newBuilder().setPrecision(14);
                for (int i = 0; i < distinct; i++) {
                    if (i % 3 == shard || i % 5 == 0) {
                        partial.addHashes(hashes[i]);
                    }
                }
                shards.add(
                        PartialAggregation.newBuilder().setCardinality(partial).build());
            }
            PartialAggregation merged = merge(aggregation, shards);
            List<PartialAggregation> sketches = shards.stream()
                    .map(shard -> mergeEarly(aggregation, List.of(shard, shard)))
                    .toList();
            assertThat(merge(aggregation, sketches)).isEqualTo(merged);
            assertThat(Metrics.find(aggregation).read(aggregation, "value", merged))
                    .isCloseTo(distinct, within(distinct <= 2048 ? 0 : distinct * 0.02));
        }
    }

    private static Aggregation terms(int size) {
        return Aggregation.newBuilder()
                .setTerms(TermsAggregation.newBuilder()
                        .setSize(size)
                        .setMinDocCount(1)
                        .addOrder(BucketOrder.newBuilder().setPath("_count")))
                .build();
    }

    private static PartialAggregation terms(Map<String, Long> counts, long others, long error) {
        TermsPartial.Builder terms =
                TermsPartial.newBuilder().setSumOtherDocCount(others).setDocCountErrorUpperBound(error);
        counts.forEach((key, count) -> terms.addBuckets(TermsPartial.Bucket.newBuilder()
                .setStringKey(ByteString.copyFromUtf8(key))
                .setDocCount(count)));
        return PartialAggregation.newBuilder()
                .setIsUnfinished(true)
                .setTerms(terms)
                .build();
    }

    private static PartialAggregation histogram(double[] keys, long... counts) {
        HistogramPartial.Builder histogram = HistogramPartial.newBuilder();
        for (int i = 0; i < keys.length; i++) {
            histogram.addKeys(keys[i]).addDocCounts(counts[i]);
        }
        return PartialAggregation.newBuilder().setHistogram(histogram).build();
    }

    private static PartialAggregation stats(double[] values) {
        return PartialAggregation.newBuilder()
                .setStats(StatsPartial.newBuilder()
                        .setCount(values.length)
                        .setMin(Arrays.stream(values).min().orElse(Double.POSITIVE_INFINITY))
                        .setMax(Arrays.stream(values).max().orElse(Double.NEGATIVE_INFINITY))
                        .setSum(Arrays.stream(values).sum())
                        .setSumOfSquares(Arrays.stream(values)
                                .map(value -> value * value)
                                .sum()))
                .build();
    }

    /** Splits the values into parts of random lengths, some of them empty. */
    private static List<double[]> split(double[] values, Random random) {
        List<double[]> parts = new ArrayList<>();
        int from = 0;
        while (from < values.length) {
            int to = Math.min(values.length, from + random.nextInt(values.length / 3));
            parts.add(Arrays.copyOfRange(values, from, to));
            from = to;
        }
        return parts;
    }
}
