package io.diagon.dsl.reduce.pipeline;

import com.google.protobuf.ByteString;
import io.diagon.dsl.reduce.AggregationReducer;
import io.diagon.dsl.reduce.AggregationTree;
import io.diagon.dsl.reduce.pipeline.Buckets.Bucket;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.ScriptedMetricPartial;
import io.diagon.script.Scripts;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.shard.MetricStates;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * Adds the results of pipeline aggregations and of reduce scripts to the reduced results of the others, from the
 * innermost buckets outwards. Among the aggregations with the same parent, pipeline aggregations come last, in the
 * order in which they read each other.
 */
public final class PipelineReducer {
    private final AggregationReducer limits;
    /** Whether an aggregation has a pipeline aggregation at any level below it. */
    private final IdentityHashMap<Aggregation, Boolean> affected = new IdentityHashMap<>();

    private final Scripts scripts;
    private long scriptResultBytes;

    /** @param limits counts the results of pipelines, and the buckets that predictions add */
    public PipelineReducer(AggregationReducer limits) {
        this.scripts = limits.scripts();
        this.limits = limits;
    }

    /** Looks for pipeline aggregations at every level of sub-aggregations. */
    public static boolean hasPipelines(List<Aggregation> aggregations) {
        return AggregationTree.anyMatch(aggregations, Aggregation::hasPipeline);
    }

    /** Whether {@link #reduce} needs a thread for scripts. */
    public static boolean hasScripts(List<Aggregation> aggregations) {
        return AggregationTree.anyMatch(
                aggregations,
                each -> each.hasScriptedMetric()
                        || each.getPipeline().hasScript()
                        || each.getTerms().getSignificance().hasScript());
    }

    /** @param reduced the results of the aggregations without the pipeline aggregations */
    public List<PartialAggregation> reduce(List<Aggregation> aggregations, List<PartialAggregation> reduced) {
        List<PartialAggregation> results = new ArrayList<>(aggregations.size());
        for (int i = 0; i < reduced.size(); i++) {
            results.add(reduce(aggregations.get(i), reduced.get(i)));
        }
        for (Aggregation pipeline : aggregations.subList(reduced.size(), aggregations.size())) {
            results.add(BucketMetrics.compute(pipeline.getPipeline(), aggregations, results));
        }
        return results;
    }

    private PartialAggregation reduce(Aggregation aggregation, PartialAggregation reduced) {
        if (aggregation.hasScriptedMetric()) {
            ByteString value = MetricStates.reduce(
                    scripts,
                    aggregation.getScriptedMetric(),
                    reduced.getScriptedMetric().getStatesList());
            scriptResultBytes += value.size();
            Sandbox.checkKept(scriptResultBytes);
            return PartialAggregation.newBuilder()
                    .setScriptedMetric(ScriptedMetricPartial.newBuilder().setValue(value))
                    .build();
        }
        List<Aggregation> subAggregations = aggregation.getSubAggregationsList();
        Boolean isAffected = affected.get(aggregation);
        if (isAffected == null) {
            isAffected = hasPipelines(subAggregations) || hasScripts(subAggregations);
            affected.put(aggregation, isAffected);
        }
        if (!isAffected) {
            return reduced;
        }
        Buckets buckets = new Buckets(aggregation, reduced);
        for (Bucket bucket : buckets.all) {
            for (int i = 0; i < bucket.results().size(); i++) {
                bucket.results()
                        .set(i, reduce(subAggregations.get(i), bucket.results().get(i)));
            }
        }
        for (Aggregation pipeline : subAggregations) {
            if (!pipeline.hasPipeline()) {
                continue;
            }
            limits.addResults(buckets.all.size());
            if (BucketMetrics.isComputedBy(pipeline.getPipeline())) {
                for (Bucket bucket : buckets.all) {
                    bucket.results()
                            .add(BucketMetrics.compute(pipeline.getPipeline(), subAggregations, bucket.results()));
                }
            } else if (pipeline.getPipeline().hasScript()) {
                new BucketScripts(buckets, pipeline.getPipeline(), scripts).apply();
            } else {
                new BucketSequence(buckets, pipeline.getPipeline(), limits).apply();
            }
        }
        return buckets.toPartial();
    }
}
