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

/**
 * The classes that compiled scripts extend, one for each kind of context. Painless reads them by reflection: each
 * getter is a variable, and {@code execute} gives the type of the result.
 */
@SuppressWarnings("MutablePublicArray") // Painless requires PARAMETERS
public abstract class ScriptBase {
    public static final String[] PARAMETERS = {};

    Variables variables = new Variables();

    public Map<String, @Nullable Object> getParams() {
        return variables.params;
    }

    abstract @Nullable Object run();

    final long count(int argument) {
        return (long) variables.values[argument];
    }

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
        public Map<String, ScriptDocValues<?>> getDoc() {
            return variables.doc;
        }
    }

    public abstract static class OfHit extends OfDocument {
        public double get_score() {
            return variables.score;
        }
    }

    public abstract static class Plain extends ScriptBase {
        public abstract @Nullable Object execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Filter extends OfDocument {
        public abstract boolean execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Score extends OfHit {
        /** Scripts can not add to explanations. They test this variable before they do. */
        public @Nullable Object getExplanation() {
            return null;
        }

        public abstract double execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class StringSort extends OfHit {
        public abstract @Nullable String execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Field extends OfDocument {
        public abstract @Nullable Object execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class AggregationValue extends OfHit {
        public @Nullable Object get_value() {
            return variables.value;
        }

        public abstract @Nullable Object execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class MetricInit extends ScriptBase {
        public Map<String, @Nullable Object> getState() {
            return variables.state;
        }

        public abstract void execute();

        @Override
        @Nullable
        Object run() {
            execute();
            return null;
        }
    }

    public abstract static class MetricMap extends OfHit {
        public Map<String, @Nullable Object> getState() {
            return variables.state;
        }

        public abstract void execute();

        @Override
        @Nullable
        Object run() {
            execute();
            return null;
        }
    }

    public abstract static class MetricCombine extends Plain {
        public Map<String, @Nullable Object> getState() {
            return variables.state;
        }
    }

    public abstract static class MetricReduce extends Plain {
        public List<@Nullable Object> getStates() {
            return variables.states;
        }
    }

    public abstract static class BucketValue extends ScriptBase {
        public abstract @Nullable Number execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Selector extends ScriptBase {
        public abstract boolean execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class MovingFunction extends ScriptBase {
        public double[] getValues() {
            return variables.values;
        }

        public abstract double execute();

        @Override
        @Nullable
        Object run() {
            return execute();
        }
    }

    public abstract static class Change extends ScriptBase {
        public Map<String, @Nullable Object> getCtx() {
            return variables.ctx;
        }

        public abstract void execute();

        @Override
        @Nullable
        Object run() {
            execute();
            return null;
        }
    }

    public abstract static class TokenCondition extends Selector {
        public @Nullable AnalysisToken getToken() {
            return variables.token;
        }
    }

    public abstract static class Condition extends Selector {
        public Map<String, @Nullable Object> getCtx() {
            return variables.ctx;
        }
    }

    /** Its result is the list of the values that it emits. */
    public abstract static class DerivedField extends OfDocument {
        List<@Nullable Object> emitted = new ArrayList<>();

        public abstract void execute();

        @Override
        Object run() {
            emitted = new ArrayList<>();
            execute();
            return emitted;
        }
    }

    /** Reads its arguments in the order that {@link Script.Context#SIMILARITY} gives. */
    public abstract static class Similarity extends ScriptBase {
        public double getWeight() {
            return variables.values[0];
        }

        public Map<String, Number> getQuery() {
            return Map.of("boost", (float) variables.values[1]);
        }

        public Map<String, Number> getField() {
            return Map.of("docCount", count(2), "sumDocFreq", count(3), "sumTotalTermFreq", count(4));
        }

        public Map<String, Number> getTerm() {
            return Map.of("docFreq", count(5), "totalTermFreq", count(6));
        }

        public Map<String, Number> getDoc() {
            return Map.of("freq", (float) variables.values[7], "length", (int) count(8));
        }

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

        public abstract double execute();

        @Override
        Object run() {
            return execute();
        }
    }

    public abstract static class IntervalFilter extends Selector {
        public Map<String, Integer> getInterval() {
            return Map.of("start", (int) count(0), "end", (int) count(1), "gaps", (int) count(2));
        }
    }
}
