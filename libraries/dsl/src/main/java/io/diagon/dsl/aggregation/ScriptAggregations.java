package io.diagon.dsl.aggregation;

import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Parses {@code scripted_metric}, and the scripts that other aggregations have instead of a field. */
final class ScriptAggregations {
    /** No mapped field has such a name. */
    private static final String FIELD_PREFIX = "..script";

    private static final Set<String> OF_KEYS = Set.of(
            "terms", "rare_terms", "multi_terms", "cardinality", "value_count", "diversified_sampler", "string_stats");
    private static final Set<String> OF_DATES = Set.of("date_histogram", "auto_date_histogram", "date_range");
    private static final Set<String> OF_NUMBERS = Set.of(
            "histogram",
            "variable_width_histogram",
            "range",
            "avg",
            "min",
            "max",
            "sum",
            "stats",
            "extended_stats",
            "percentiles",
            "percentile_ranks",
            "median_absolute_deviation",
            "weighted_avg");

    private ScriptAggregations() {}

    static void scriptedMetric(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        body.allowOnly("scripted_metric", "init_script", "map_script", "combine_script", "reduce_script", "params");
        Json shared = body.members().get("params");
        BiFunction<String, Script.Context, Script.Builder> stage = (key, kind) -> {
            Script script = context.script(body.required(key), kind);
            Map<String, @Nullable Object> params = Scripts.params(script);
            if (shared != null) {
                JsonMaps.readObject(ScriptParser.params("params", shared), MemoryAccount.ofDefinition())
                        .forEach(params::putIfAbsent);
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

    /**
     * Adds each script and derived field of an aggregation as a script field. Returns its parameters, in which the
     * names of these fields replace the scripts.
     */
    static Json toFields(String type, Json body, Aggregation.Builder aggregation, QueryContext context) {
        return switch (type) {
            case "weighted_avg" -> mapped(body, (_, source) -> toField(type, source, aggregation, context));
            case "multi_terms" ->
                mapped(
                        body,
                        (_, sources) -> mapped(sources, (_, source) -> toField(type, source, aggregation, context)));
            case "composite" ->
                mapped(
                        body,
                        (_, sources) -> mapped(
                                sources,
                                (_, named) -> mapped(
                                        named,
                                        (_, typed) -> mapped(
                                                typed,
                                                (kind, source) -> toField(kind, source, aggregation, context)))));
            default -> toField(type, body, aggregation, context);
        };
    }

    /** Changes each member or element. */
    private static Json mapped(Json json, BiFunction<String, Json, Json> change) {
        Map<String, Json> members = new LinkedHashMap<>(json.members());
        members.replaceAll(change);
        return new Json(
                json.kind(),
                members,
                json.elements().stream()
                        .map(element -> change.apply("", element))
                        .toList(),
                json.text(),
                json.line(),
                json.column());
    }

    private static Json toField(String type, Json source, Aggregation.Builder aggregation, QueryContext context) {
        Json field = source.members().get("field");
        if (field != null
                && field.isString()
                && !type.equals("missing")
                && context.fields().isDerived(field.text())) {
            if (source.members().containsKey("script") || type.startsWith("significant_")) {
                throw field.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "the derived field [" + field.text()
                                + "] does not support a [script] or significance aggregations");
            }
            aggregation.addScriptFieldsBuilder().setName(field.text());
            return source;
        }
        if (!source.members().containsKey("script")
                || !(OF_KEYS.contains(type) || OF_DATES.contains(type) || OF_NUMBERS.contains(type))) {
            return source;
        }
        Script.Builder script = context.script(source.required("script"), Script.Context.AGGS).toBuilder();
        script.setField(field == null ? "" : field.asText());
        script.setValueType(valueType(type, source, context.fields().type(script.getField())));
        String name = FIELD_PREFIX + aggregation.getScriptFieldsCount();
        aggregation.addScriptFieldsBuilder().setName(name).setScript(script);
        Json format = source.members().get("format");
        if (format != null) {
            context.fields()
                    .checkFormat(
                            name,
                            format,
                            script.getValueType() == ValueFormat.Kind.DATE
                                    ? FieldCatalog.UnmappedType.DATE
                                    : FieldCatalog.UnmappedType.NUMBER);
        }
        return source.with("script", null).with("field", Json.scalar(Json.Kind.STRING, name));
    }

    private static ValueFormat.Kind valueType(String type, Json source, @Nullable FieldType field) {
        Json given = source.members().get("value_type");
        ValueFormat.Kind kind =
                given == null ? ValueFormat.Kind.KIND_UNSPECIFIED : AggregationParameters.valueType(given);
        if (OF_DATES.contains(type) || kind == ValueFormat.Kind.DATE) {
            return ValueFormat.Kind.DATE;
        }
        if (OF_NUMBERS.contains(type)) {
            return ValueFormat.Kind.DOUBLE;
        }
        return switch (kind) {
            case STRING, LONG, DOUBLE, BOOLEAN -> kind;
            default ->
                field == null || field == FieldType.KEYWORD || field == FieldType.TEXT || field == FieldType.IP
                        ? ValueFormat.Kind.STRING
                        : ValueFormat.Kind.DOUBLE;
        };
    }
}
