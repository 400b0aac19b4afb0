package io.diagon.script.painless;

import io.diagon.protocol.script.Script;
import io.diagon.script.runtime.AnalysisToken;
import io.diagon.script.runtime.Variables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.opensearch.index.fielddata.ScriptDocValues;
import org.opensearch.script.ScoreScript.ExplanationHolder;

/**
 * The classes that compiled scripts extend, one for each kind of context. Painless reads them by reflection: each
 * getter is a variable, and {@code execute} gives the type of the result.
 */
@SuppressWarnings("MutablePublicArray") // Painless requires PARAMETERS
public abstract class ScriptBase {
    public static final String[] PARAMETERS = {};

    Variables variables = new Variables();

    /** The variable {@code params}, which every context has; empty if there are no parameters. */
    public Map<String, @Nullable Object> getParams() {
        return variables.params;
    }

    abstract @Nullable Object run();

    final long count(int argument) {
        return (long) variables.values[argument];
    }

    /** The base class for the scripts of a context; {@link Plain} for an unrecognized one. */
    public static Class<? extends ScriptBase> of(Script.Context context) {
        return switch (context) {
            case PAINLESS_TEST, UNRECOGNIZED -> Plain.class;
            case FILTER -> Filter.class;
            case SCORE, NUMBER_SORT -> Score.class;
            case STRING_SORT -> StringSort.class;
            case FIELD, TERMS_SET -> Field.class;
            case AGGS -> AggregationValue.class;
            case AGGS_INIT -> MetricInit.class;
            case AGGS_MAP -> MetricMap.class;
            case AGGS_COMBINE -> MetricCombine.class;
            case AGGS_REDUCE -> MetricReduce.class;
            case BUCKET_AGGREGATION -> BucketValue.class;
            case AGGREGATION_SELECTOR -> Selector.class;
            case MOVING_FUNCTION -> MovingFunction.class;
            case UPDATE, INGEST, SEARCH -> Change.class;
            case PROCESSOR_CONDITIONAL -> Condition.class;
            case ANALYSIS -> TokenCondition.class;
            case DERIVED_FIELD -> DerivedField.class;
            case SIMILARITY -> Similarity.class;
            case SCRIPT_HEURISTIC -> Heuristic.class;
            case INTERVAL -> IntervalFilter.class;
        };
    }

    public abstract static class OfDocument extends ScriptBase {
        /** The variable {@code doc}: the doc values of the current document, by field name. */
        public Map<String, ScriptDocValues<?>> getDoc() {
            return variables.doc;
        }
    }

    public abstract static class OfHit extends OfDocument {
        /** The variable {@code _score}: the relevance score of the current document. */
        public double get_score() {
            return variables.score;
        }
    }

    public abstract static class Plain extends ScriptBase {
        /** The body of the script. It may return a value of any type. */
        public abstract @Nullable Object execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Filter extends OfDocument {
        /** Returns whether the current document matches. */
        public abstract boolean execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Score extends OfHit {
        /** The variable {@code explanation}; null unless a {@code script_score} query is explained. */
        public @Nullable ExplanationHolder getExplanation() {
            return variables.explanation;
        }

        /** Returns the score of the current document, or its key in a numeric script sort. */
        public abstract double execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class StringSort extends OfHit {
        /** Returns the sort key of the current document. */
        public abstract @Nullable String execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Field extends OfDocument {
        /** Returns the value of a script field, or the number of terms that {@code terms_set} requires. */
        public abstract @Nullable Object execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class AggregationValue extends OfHit {
        /** The variable {@code _value}: the current value of the aggregated field in a value script. */
        public @Nullable Object get_value() {
            return variables.value;
        }

        /** Returns the value or the values to aggregate. */
        public abstract @Nullable Object execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class MetricInit extends ScriptBase {
        /** The variable {@code state}, which this script prepares for the {@code map_script}. */
        public Map<String, @Nullable Object> getState() {
            return variables.state;
        }

        /** Runs the {@code init_script} of a {@code scripted_metric} aggregation. */
        public abstract void execute();

        @Override
        @Nullable
        Object run() {
            execute();
            return null;
        }
    }

    public abstract static class MetricMap extends OfHit {
        /** The variable {@code state}, which keeps its content from one document to the next. */
        public Map<String, @Nullable Object> getState() {
            return variables.state;
        }

        /** Runs the {@code map_script} of a {@code scripted_metric} aggregation for one document. */
        public abstract void execute();

        @Override
        @Nullable
        Object run() {
            execute();
            return null;
        }
    }

    public abstract static class MetricCombine extends Plain {
        /** The variable {@code state}, as the {@code map_script} has left it. */
        public Map<String, @Nullable Object> getState() {
            return variables.state;
        }
    }

    public abstract static class MetricReduce extends Plain {
        /** The variable {@code states}: the results of the {@code combine_script}. */
        public List<@Nullable Object> getStates() {
            return variables.states;
        }
    }

    public abstract static class BucketValue extends ScriptBase {
        /** Returns the value of a {@code bucket_script} aggregation for one bucket. */
        public abstract @Nullable Number execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Selector extends ScriptBase {
        /** Returns whether the condition holds for the current bucket, token, document or interval. */
        public abstract boolean execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class MovingFunction extends ScriptBase {
        /** The variable {@code values}: the current window of {@code moving_fn}. */
        public double[] getValues() {
            return variables.values;
        }

        /** Reduces the current window to the value of one bucket. */
        public abstract double execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Change extends ScriptBase {
        /** The variable {@code ctx}: the document or the search request, which the script changes in place. */
        public Map<String, @Nullable Object> getCtx() {
            return variables.ctx;
        }

        /** Runs an update, ingest or search pipeline script. Its result is the changed {@code ctx}. */
        public abstract void execute();

        @Override
        @Nullable
        Object run() {
            execute();
            return null;
        }
    }

    public abstract static class TokenCondition extends Selector {
        /** The variable {@code token}: the token that the token filter tests. */
        public @Nullable AnalysisToken getToken() {
            return variables.token;
        }
    }

    public abstract static class Condition extends Selector {
        /** The variable {@code ctx}: the input that the {@code if} of a processor tests. */
        public Map<String, @Nullable Object> getCtx() {
            return variables.ctx;
        }
    }

    /** Its result is the list of the values that it emits. */
    public abstract static class DerivedField extends OfDocument {
        List<@Nullable Object> emitted = new ArrayList<>();

        /** Runs for one document, and reports its values through {@link Emit}. */
        public abstract void execute();

        @Override
        Object run() {
            try {
                execute();
                return emitted;
            } finally {
                emitted = new ArrayList<>(); // a request may have many such scripts
            }
        }
    }

    /** Reads its arguments in the order that {@link Script.Context#SIMILARITY} gives. */
    public abstract static class Similarity extends ScriptBase {
        /** The variable {@code weight}: the part of the score that is the same for all documents. */
        public double getWeight() {
            return variables.values[0];
        }

        /** The variable {@code query}. Its only member is the float {@code boost}. */
        public Map<String, Number> getQuery() {
            return Map.of("boost", (float) variables.values[1]);
        }

        /** The variable {@code field}: the longs docCount, sumDocFreq and sumTotalTermFreq. */
        public Map<String, Number> getField() {
            return Map.of("docCount", count(2), "sumDocFreq", count(3), "sumTotalTermFreq", count(4));
        }

        /** The variable {@code term}: the longs {@code docFreq} and {@code totalTermFreq}. */
        public Map<String, Number> getTerm() {
            return Map.of("docFreq", count(5), "totalTermFreq", count(6));
        }

        /** The variable {@code doc}: the float {@code freq} of the term and the int {@code length} of the field. */
        public Map<String, Number> getDoc() {
            return Map.of("freq", (float) variables.values[7], "length", (int) count(8));
        }

        /** Returns the score of one term in one document, or the weight in a {@code weight_script}. */
        public abstract double execute();

        @Override
        Object run() {
            return execute();
        }
    }

    public abstract static class Heuristic extends ScriptBase {
        @Override
        public Map<String, @Nullable Object> getParams() {
            Map<String, @Nullable Object> params = new HashMap<>(variables.params);
            params.putAll(Map.of(
                    "_subset_freq",
                    count(0),
                    "_subset_size",
                    count(1),
                    "_superset_freq",
                    count(2),
                    "_superset_size",
                    count(3)));
            return params;
        }

        /** Returns the significance of a term. Its subset and superset counts are in {@code params}. */
        public abstract double execute();

        @Override
        Object run() {
            return execute();
        }
    }

    public abstract static class IntervalFilter extends Selector {
        /** The variable {@code interval}, with the members {@code start}, {@code end} and {@code gaps}. */
        public Map<String, Integer> getInterval() {
            return Map.of("start", (int) count(0), "end", (int) count(1), "gaps", (int) count(2));
        }
    }
}
