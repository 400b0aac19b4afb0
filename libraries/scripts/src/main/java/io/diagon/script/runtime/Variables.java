package io.diagon.script.runtime;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.opensearch.index.fielddata.ScriptDocValues;
import org.opensearch.script.ScoreScript.ExplanationHolder;

/** What a script sees. Its context decides which of these it may use. The caller sets them before each run. */
public final class Variables {
    public Map<String, @Nullable Object> params = Map.of();
    public Map<String, @Nullable Object> ctx = Map.of();
    public Map<String, ScriptDocValues<?>> doc = Map.of();
    public double score;
    /** Null unless a score is explained. */
    public @Nullable ExplanationHolder explanation;
    /** {@code _value}. */
    public @Nullable Object value;

    public Map<String, @Nullable Object> state = Map.of();
    public List<@Nullable Object> states = List.of();
    /** The window of {@code moving_fn}, or the arguments of a script that reads no document. */
    public double[] values = {};

    public @Nullable AnalysisToken token;
    /** Makes the random scores of shards differ. */
    public int salt;
}
