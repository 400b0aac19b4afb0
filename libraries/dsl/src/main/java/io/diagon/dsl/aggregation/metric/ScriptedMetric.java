package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.ScriptedMetricPartial;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** {@code scripted_metric}. The merge only collects the states, because the reduce script needs its own thread. */
final class ScriptedMetric {
    private static final MemberType<Json> SCRIPT = MemberType.json("script");
    private static final Members<Aggregation.Builder> MEMBERS = new Members<Aggregation.Builder>()
            .deferred("init_script", SCRIPT.like("'state.m = 2'"))
            .deferred("map_script", SCRIPT)
            .deferred("combine_script", SCRIPT)
            .deferred("reduce_script", SCRIPT)
            .deferred("params", MemberType.json("object", "{'a': 1}"))
            .then(ScriptedMetric::parse);

    static final Metric METRIC = Metric.of(
                    "scripted_metric",
                    "{'map_script': 'state.n = 1', 'combine_script': 'state', 'reduce_script': 'states'}",
                    MEMBERS,
                    each -> each)
            .mergedBy((_, shards, merged) -> merged.getScriptedMetricBuilder()
                    .addAllStates(EncodedPartial.readAll(shards, ScriptedMetricPartial.parser()).stream()
                            .flatMap(shard -> shard.getStatesList().stream())
                            .toList()))
            .otherValues(name -> name.equals(Metric.VALUE) ? (_, result) -> number(result) : null)
            .writtenBy(out -> RawJson.write(
                    out.json().writeName(Metric.VALUE),
                    out.result().getScriptedMetric().getValue()));

    private ScriptedMetric() {}

    private static void parse(Aggregation.Builder aggregation, Json body, Place place) {
        Json shared = body.members().get("params");
        BiFunction<String, Script.Context, Script.Builder> stage = (key, kind) -> {
            Script script = place.context().script(body.required(key), kind);
            Map<String, @Nullable Object> params = Scripts.params(script);
            if (shared != null) {
                JsonMaps.readObject(ScriptParser.params("params", shared)).forEach(params::putIfAbsent);
            }
            return script.toBuilder().setParams(JsonMaps.write(params));
        };
        Script.Builder map = stage.apply("map_script", Script.Context.AGGS_MAP)
                .setCombine(stage.apply("combine_script", Script.Context.AGGS_COMBINE))
                .setReduce(stage.apply("reduce_script", Script.Context.AGGS_REDUCE));
        if (body.members().containsKey("init_script")) {
            map.setInit(stage.apply("init_script", Script.Context.AGGS_INIT));
        }
        aggregation.setScriptedMetric(map);
    }

    private static double number(PartialAggregation result) {
        if (JsonMaps.read(result.getScriptedMetric().getValue()) instanceof Number number) {
            return number.doubleValue();
        }
        throw Metric.unknown(Metric.VALUE);
    }
}
