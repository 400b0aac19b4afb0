package io.diagon.dsl.aggregation;

import io.diagon.dsl.reduce.BucketKeys;
import io.diagon.dsl.reduce.pipeline.BucketMetrics;
import io.diagon.dsl.reduce.pipeline.Buckets;
import io.diagon.dsl.reduce.pipeline.BucketsPath;
import io.diagon.dsl.reduce.pipeline.PipelineReducer;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.PipelineAggregation;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the pipeline aggregations of a request, and sorts them: among aggregations with the same parent, they come
 * last, and each one after those that it reads.
 */
final class PipelineOrder {
    private static final int MAX_CHAIN = 100;

    private final List<String> errors = new ArrayList<>();

    private PipelineOrder() {}

    /** Throws ACTION_REQUEST_VALIDATION with all errors. */
    static List<Aggregation> resolve(List<Aggregation> aggregations) {
        if (!PipelineReducer.hasPipelines(aggregations)) {
            return aggregations;
        }
        PipelineOrder order = new PipelineOrder();
        List<Aggregation> sorted = order.sort(null, aggregations);
        if (!order.errors.isEmpty()) {
            throw SearchException.validation(order.errors);
        }
        return sorted;
    }

    /** Returns the aggregations that shards compute. */
    static List<Aggregation> withoutPipelines(List<Aggregation> aggregations) {
        if (!PipelineReducer.hasPipelines(aggregations)) {
            return aggregations;
        }
        return aggregations.stream()
                .filter(aggregation -> !aggregation.hasPipeline())
                .map(aggregation -> aggregation.toBuilder()
                        .clearSubAggregations()
                        .addAllSubAggregations(withoutPipelines(aggregation.getSubAggregationsList()))
                        .build())
                .toList();
    }

    private List<Aggregation> sort(@Nullable Aggregation parent, List<Aggregation> siblings) {
        Siblings names = new Siblings(siblings);
        try {
            names.pipelines.values().forEach(names::add);
            names.sorted.values().forEach(pipeline -> validate(pipeline, parent, names.others));
        } catch (IllegalArgumentException invalid) {
            errors.add(invalid.getMessage());
        }
        List<Aggregation> sorted = new ArrayList<>();
        for (Aggregation aggregation : names.others.values()) {
            sorted.add(aggregation.toBuilder()
                    .clearSubAggregations()
                    .addAllSubAggregations(sort(aggregation, aggregation.getSubAggregationsList()))
                    .build());
        }
        sorted.addAll(names.sorted.values());
        return sorted;
    }

    /** The aggregations with the same parent, by name. */
    private static final class Siblings {
        private final Map<String, Aggregation> pipelines = new LinkedHashMap<>();
        private final Map<String, Aggregation> others = new LinkedHashMap<>();
        private final Map<String, Aggregation> sorted = new LinkedHashMap<>();
        private final Set<String> visited = new HashSet<>();

        Siblings(List<Aggregation> siblings) {
            siblings.forEach(aggregation ->
                    (aggregation.hasPipeline() ? pipelines : others).put(aggregation.getName(), aggregation));
        }

        /** Adds a pipeline aggregation to the sorted ones, after those that it reads. */
        void add(Aggregation pipeline) {
            if (sorted.containsKey(pipeline.getName())) {
                return;
            }
            if (visited.size() - sorted.size() > MAX_CHAIN) {
                throw new IllegalArgumentException(
                        "More than [" + MAX_CHAIN + "] pipeline aggregations read the results of each other");
            }
            if (!visited.add(pipeline.getName())) {
                throw new IllegalArgumentException(
                        "Cyclical dependency found with pipeline aggregator [" + pipeline.getName() + "]");
            }
            for (String path : paths(pipeline.getPipeline())) {
                BucketsPath parsed = BucketsPath.parse(path);
                if (parsed.elements().isEmpty()) {
                    throw new IllegalArgumentException("Invalid path [" + path + "]");
                }
                if (path.equals("_count") || path.equals("_key")) {
                    continue;
                }
                String first = parsed.elements().getFirst().name();
                if (others.containsKey(first)) {
                    requireAll(others.get(first), parsed);
                } else if (pipelines.containsKey(first)) {
                    add(pipelines.get(first));
                } else {
                    throw new IllegalArgumentException("No aggregation found for path [" + path + "]");
                }
            }
            sorted.put(pipeline.getName(), pipeline);
        }

        private static List<String> paths(PipelineAggregation pipeline) {
            return switch (pipeline.getType()) {
                case BUCKET_SORT ->
                    pipeline.getOrderList().stream().map(BucketOrder::getPath).toList();
                case BUCKET_SCRIPT, BUCKET_SELECTOR ->
                    List.copyOf(pipeline.getVariablesMap().values());
                default -> List.of(pipeline.getBucketsPath());
            };
        }

        private static void requireAll(Aggregation first, BucketsPath path) {
            Aggregation parent = first;
            for (int i = 1; i < path.elements().size(); i++) {
                boolean last = i == path.elements().size() - 1;
                String name = path.elements().get(i).name();
                if (last && (name.equals("_key") || name.equals("_count"))) {
                    return;
                }
                parent = parent.getSubAggregationsList().stream()
                        .filter(sub -> sub.getName().equals(name) && (last || !sub.hasPipeline()))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "No aggregation [" + name + "] found for path [" + path.text() + "]"));
            }
        }
    }

    private void validate(Aggregation aggregation, @Nullable Aggregation parent, Map<String, Aggregation> siblings) {
        PipelineAggregation pipeline = aggregation.getPipeline();
        String name = aggregation.getName();
        String type = LowerCase.of(pipeline.getType().name());
        switch (pipeline.getType()) {
            case BUCKET_SORT, BUCKET_SCRIPT, BUCKET_SELECTOR -> {
                if (parent == null || !Buckets.isMultiBucket(parent)) {
                    errors.add(type + " aggregation [" + name + "] must be declared inside of another aggregation");
                }
                if (!pipeline.hasScript()
                        && pipeline.getOrderCount() == 0
                        && pipeline.getSize() == 0
                        && pipeline.getFrom() == 0) {
                    errors.add(
                            "[" + name + "] is configured to perform nothing. Please set either of [sort, size, from]"
                                    + " to use bucket_sort");
                }
            }
            default -> {
                if (BucketMetrics.isComputedBy(pipeline)) {
                    validateSibling(name, pipeline.getBucketsPath(), siblings);
                } else {
                    validateParent(type + " aggregation [" + name + "]", parent);
                }
            }
        }
    }

    private void validateSibling(String name, String path, Map<String, Aggregation> siblings) {
        Aggregation first = siblings.get(path.split("[>.]", -1)[0]);
        if (first == null) {
            errors.add("buckets_path aggregation does not exist for aggregation [" + name + "]: " + path);
        } else if (!Buckets.isMultiBucket(first)) {
            errors.add("The first aggregation in buckets_path must be a multi-bucket aggregation for aggregation ["
                    + name + "] found :" + first.getKindCase() + " for buckets path: " + path);
        }
    }

    private void validateParent(String pipeline, @Nullable Aggregation parent) {
        String required = " must have a histogram, date_histogram or auto_date_histogram as parent";
        if (parent == null) {
            errors.add(pipeline + required + " but doesn't have a parent");
        } else if (!parent.hasHistogram() && !BucketKeys.areDates(parent)) {
            errors.add(pipeline + required);
        } else if (parent.getHistogram().getMinDocCount()
                        + parent.getDateHistogram().getMinDocCount()
                != 0) {
            errors.add("parent histogram of " + pipeline + " must have min_doc_count of 0");
        }
    }
}
