package io.diagon.engine.memory;

import com.google.protobuf.ByteString;
import io.diagon.engine.memory.Aggregations.Source;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.StatsPartial;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.aggregation.TermsPartial;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.lucene.util.BytesRef;

/** Computes the buckets of a terms aggregation. */
record TermsAggregator(Aggregations aggregations, Aggregation aggregation, Source source) {

    private record Bucket(Comparable<?> key, TermsPartial.Bucket partial) {}

    TermsPartial compute(List<MemoryDocument> documents) {
        TermsAggregation spec = aggregation.getTerms();
        List<Bucket> buckets = buckets(documents);
        buckets.removeIf(bucket -> bucket.partial.getDocCount() < spec.getShardMinDocCount());
        buckets.sort(order(spec.getOrderList()));
        int wanted = Math.min(spec.getShardSize(), buckets.size());
        TermsPartial.Builder partial = TermsPartial.newBuilder();
        buckets.subList(0, wanted).forEach(bucket -> partial.addBuckets(bucket.partial));
        partial.setSumOtherDocCount(buckets.subList(wanted, buckets.size()).stream()
                .mapToLong(bucket -> bucket.partial.getDocCount())
                .sum());
        return partial.build();
    }

    private List<Bucket> buckets(List<MemoryDocument> documents) {
        Map<Comparable<?>, List<MemoryDocument>> byKey = new TreeMap<>(FieldValues::compare);
        if (aggregation.getTerms().getMinDocCount() + aggregation.getTerms().getShardMinDocCount() == 0) {
            Source withoutMissing = new Source(source.field(), null);
            for (MemoryDocument document : aggregations.liveDocuments()) {
                withoutMissing.values(document).forEach(key -> byKey.putIfAbsent(key, new ArrayList<>()));
            }
        }
        for (MemoryDocument document : documents) {
            source.values(document).stream()
                    .distinct()
                    .forEach(key ->
                            byKey.computeIfAbsent(key, any -> new ArrayList<>()).add(document));
        }
        List<Bucket> buckets = new ArrayList<>();
        byKey.forEach((key, members) -> {
            TermsPartial.Bucket.Builder bucket = TermsPartial.Bucket.newBuilder()
                    .setDocCount(members.size())
                    .addAllSubAggregations(aggregations.compute(aggregation.getSubAggregationsList(), members));
            switch (key) {
                case Long number -> bucket.setLongKey(number);
                case Double number -> bucket.setDoubleKey(number);
                default -> {
                    BytesRef bytes = (BytesRef) key;
                    bucket.setStringKey(ByteString.copyFrom(bytes.bytes, bytes.offset, bytes.length));
                }
            }
            buckets.add(new Bucket(key, bucket.build()));
        });
        return buckets;
    }

    private Comparator<Bucket> order(List<BucketOrder> orders) {
        Comparator<Bucket> byKey = (left, right) -> FieldValues.compare(left.key, right.key);
        Comparator<Bucket> result = (_, _) -> 0;
        for (BucketOrder order : orders) {
            Comparator<Bucket> next =
                    switch (order.getPath()) {
                        case "_count" -> Comparator.comparingLong(bucket -> bucket.partial.getDocCount());
                        case "_key" -> byKey;
                        default -> byMetric(order.getPath(), order.getAscending());
                    };
            boolean metric = !order.getPath().startsWith("_");
            result = result.thenComparing(order.getAscending() || metric ? next : next.reversed());
        }
        return result.thenComparing(byKey);
    }

    /** Buckets without a value come last in both directions. */
    private Comparator<Bucket> byMetric(String path, boolean ascending) {
        return (left, right) -> {
            double a = metric(left, path);
            double b = metric(right, path);
            if (Double.isNaN(a) || Double.isNaN(b)) {
                return Boolean.compare(Double.isNaN(a), Double.isNaN(b));
            }
            return ascending ? Double.compare(a, b) : Double.compare(b, a);
        };
    }

    private double metric(Bucket bucket, String path) {
        int dot = path.indexOf('.');
        String name = dot < 0 ? path : path.substring(0, dot);
        for (int i = 0; i < aggregation.getSubAggregationsCount(); i++) {
            Aggregation child = aggregation.getSubAggregations(i);
            if (child.getName().equals(name)) {
                StatsPartial stats = bucket.partial.getSubAggregations(i).getStats();
                String property =
                        dot < 0 ? child.getKindCase().name().toLowerCase(Locale.ROOT) : path.substring(dot + 1);
                return switch (property) {
                    case "avg" -> stats.getCount() == 0 ? Double.NaN : stats.getSum() / stats.getCount();
                    case "min" -> stats.getMin();
                    case "max" -> stats.getMax();
                    case "sum" -> stats.getSum();
                    case "count", "value_count" -> stats.getCount();
                    default -> throw UnsupportedFeatures.failure("order by " + path);
                };
            }
        }
        throw SearchException.invalid("buckets cannot be ordered by [" + path + "]");
    }
}
