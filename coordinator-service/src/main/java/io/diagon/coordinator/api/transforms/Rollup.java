package io.diagon.coordinator.api.transforms;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.index.SettingsParser;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.template.Template;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.aggregation.CardinalityPartial;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.settings.IndexSettings;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Writes summaries, with which the engine answers the aggregations of the raw documents. See {@code rollup.cpp}.
 *
 * <p>A group has the documents of one source index, so the deletion of an index never lowers a sum. Its id does not
 * depend on the job, and all jobs of a target have the same dimensions and metrics. So no document counts twice.
 */
record Rollup(Json json, List<Dimension> dimensions, List<Summary> summaries) implements Pivot {
    private static final String METRICS = "rollup.metrics.";

    /**
     * One aggregation of a field within each group.
     *
     * @param type {@code stats}, {@code value_count} or {@code cardinality}
     */
    record Summary(String field, String type, Json options) {
        String name(String value) {
            return METRICS + field + "." + value;
        }

        /** The source may be a rollup too. */
        boolean isDate(SourceFields fields) {
            return fields.isDate(field) || fields.isDate(name("min"));
        }
    }

    /** @param names the members of {@code ctx} in the name of the target, beside {@code source_index} */
    static Rollup parse(Json json, Map<String, String> names) {
        json.allowOnly(
                "rollup",
                "source_index",
                "target_index",
                "target_index_settings",
                "page_size",
                "routing_field",
                "dimensions",
                "metrics");
        List<Dimension> dimensions = Pivot.dimensions(json.required("dimensions"));
        if (dimensions.getFirst().type() != Dimension.Type.DATE_HISTOGRAM) {
            throw json.invalid("the first of [dimensions] must be a [date_histogram]");
        }
        Json metrics = json.find("metrics").orElse(Json.array(List.of()));
        List<Summary> summaries =
                metrics.asList().stream().flatMap(Rollup::summariesOf).toList();
        if (metrics.asList().stream()
                        .map(each -> each.textOr("source_field", ""))
                        .distinct()
                        .count()
                < metrics.asList().size()) {
            throw metrics.invalid("two of [metrics] have the same [source_field]");
        }
        Map<String, String> ctx = new HashMap<>(names);
        ctx.put("source_index", json.required("source_index").asText());
        String target = Template.parse(json.required("target_index").asText()).render(Map.of("ctx", ctx)::get);
        Rollup rollup = new Rollup(
                json.with("dimensions", Pivot.toJson(dimensions))
                        .with("metrics", metrics)
                        .with("target_index", Json.of(target))
                        .with(
                                "target_index_settings",
                                json.find("target_index_settings")
                                        .map(Rollup::nested)
                                        .orElse(null)),
                dimensions,
                summaries);
        var _ = rollup.routing();
        return rollup;
    }

    /** Checks the settings, and returns them as {@code _settings} shows them. */
    private static Json nested(Json settings) {
        SettingsParser.Parsed parsed = SettingsParser.parse(settings);
        IndexDefinition definition = IndexDefinition.newBuilder()
                .putAllSettings(parsed.values())
                .setAnalysis(parsed.analysis())
                .build();
        return Json.parse(ByteString.copyFrom(
                RawJson.bytes(json -> SettingsWriter.write(SettingsWriter.of(definition), false, json))));
    }

    /** One {@code stats} costs as much as any of its values, so a rollup keeps them all. */
    private static Stream<Summary> summariesOf(Json metric) {
        metric.allowOnly("metric", "source_field", "target_field", "metrics");
        String field = metric.required("source_field").asText();
        if (!metric.textOr("target_field", field).equals(field)) {
            throw metric.error(ErrorCode.UNSUPPORTED_OPERATION, "a metric keeps the name of its [source_field]");
        }
        Map<String, Json> types = new TreeMap<>();
        for (Json each : metric.required("metrics").asList()) {
            each.allowOnly("metrics", "avg", "sum", "min", "max", "value_count", "cardinality");
            each.members().forEach((type, options) -> {
                boolean isSketch = type.equals("cardinality");
                options.allowOnly(type, isSketch ? new String[] {"precision_threshold"} : new String[0]);
                types.put(isSketch || type.equals("value_count") ? type : "stats", options);
            });
        }
        if (types.containsKey("stats")) {
            types.remove("value_count");
        }
        return types.entrySet().stream().map(each -> new Summary(field, each.getKey(), each.getValue()));
    }

    private Optional<Dimension> routing() {
        return json.find("routing_field")
                .map(field -> dimensions.stream()
                        .filter(each -> each.type() == Dimension.Type.TERMS
                                && each.source().equals(field.asText()))
                        .findFirst()
                        .orElseThrow(() -> field.invalid("[routing_field] must be the field of a [terms] dimension")));
    }

    @Override
    public Json query() {
        return Json.EMPTY_OBJECT.under("match_all");
    }

    @Override
    public Json metrics() {
        Map<String, Json> numbered = new LinkedHashMap<>();
        summaries.forEach(each -> numbered.put(
                "m" + numbered.size(),
                each.options.with("field", Json.of(each.field)).under(each.type)));
        return Json.object(numbered);
    }

    /** All jobs of a target agree on this. */
    private Json shape() {
        return Pivot.toJson(dimensions)
                .under("dimensions")
                .with("metrics", metrics())
                .with("routing_field", json.find("routing_field").orElse(null));
    }

    @Override
    public Json targetDefinition(SourceFields fields) {
        Map<String, Json> properties = new LinkedHashMap<>();
        BiConsumer<String, String> add =
                (name, type) -> properties.put(name, Json.of(type).under("type"));
        dimensions.forEach(each -> properties.put(each.target(), each.mapping(fields)));
        add.accept("rollup.source_index", "keyword");
        for (Summary each : summaries) {
            if (each.type.equals("cardinality")) {
                properties.put(
                        each.name(each.type), Json.of("binary").under("type").with("doc_values", Json.of(true)));
            } else {
                add.accept(each.name("value_count"), "long");
            }
            if (each.type.equals("stats")) {
                add.accept(each.name("sum"), "double");
                add.accept(each.name("min"), each.isDate(fields) ? "date" : "double");
                add.accept(each.name("max"), each.isDate(fields) ? "date" : "double");
            }
        }
        // A query on a field that the rollup has dropped is an error, and not an empty result.
        Json settings = json.find("target_index_settings")
                .orElse(Json.EMPTY_OBJECT)
                .with(IndexSettings.IS_ROLLUP.name(), Json.of(true))
                .with(IndexSettings.ALLOWS_UNMAPPED_FIELDS.name(), Json.of(false));
        return Json.object(properties)
                .under("properties")
                .with("_meta", shape().under("rollup"))
                .under("mappings")
                .with("settings", settings);
    }

    @Override
    public void checkTarget(IndexMetadata target) {
        if (!target.getName().equals(target())) {
            throw new SearchException(
                    ErrorCode.UNSUPPORTED_OPERATION, "the target of a rollup must not be an alias [" + target() + "]");
        }
        ByteString meta = target.getMapping().getMeta();
        if (!IndexSettings.IS_ROLLUP.in(target.getSettingsMap())
                || meta.isEmpty()
                || !Json.parse(meta).at("rollup").isSameAs(shape())) {
            throw SearchException.invalid(
                    "the target exists, and is no rollup with the same dimensions and metrics [" + target() + "]");
        }
    }

    /** Fails with status 400 if the target would change the keys of a source, for example by cutting off decimals. */
    void checkTypes(SourceFields source, IndexMetadata target) {
        for (Dimension each : dimensions) {
            FieldMapping stored = FieldTypes.find(target.getMapping().getPropertiesList(), each.target());
            if (stored != null
                    && source.type(each.source()).isPresent()
                    && !each.mapping(source).required("type").asText().equals(FieldTypes.name(stored.getType()))) {
                throw SearchException.invalid("the field has another type than in the target [" + each.source() + "]");
            }
        }
    }

    @Override
    public WriteOperation.Builder toDocument(
            Group group, String jobId, List<SearchRequest.Target> sources, SourceFields fields) {
        assert sources.size() == 1;
        SearchRequest.Target source = sources.getFirst();
        Map<String, Json> values = new LinkedHashMap<>(group.key().members());
        values.put("_doc_count", group.count());
        values.put("rollup.source_index", Json.of(source.index().getName()));
        for (int i = 0; i < summaries.size(); i++) {
            Summary each = summaries.get(i);
            Json result = group.bucket().required("m" + i);
            switch (each.type) {
                case "value_count" -> values.put(each.name(each.type), result.required("value"));
                case "stats" -> addStats(each, result, each.isDate(fields), values);
                default -> {
                    CardinalityPartial sketch = group.metrics().get(i).getCardinality();
                    if (sketch.getHashesCount() > 0 || !sketch.getRegisters().isEmpty()) {
                        values.put(
                                each.name(each.type),
                                Json.of(Base64.getEncoder().encodeToString(sketch.toByteArray())));
                    }
                }
            }
        }
        // Two aliases may select different documents of one index.
        String alias = source.filters().isEmpty() && source.routing().isEmpty() ? "" : source();
        return WriteOperation.newBuilder()
                .setId(group.id(source.index().getName() + '/' + source.index().getCreationMillis() + '/' + alias))
                .setRouting(routing()
                        .map(each -> group.key().at(each.target()))
                        .filter(value -> !value.isNull())
                        .map(Json::text)
                        .orElse(""))
                .setSource(Json.object(values).toBytes());
    }

    private static void addStats(Summary summary, Json stats, boolean isDate, Map<String, Json> values) {
        values.put(summary.name("value_count"), stats.required("count"));
        values.put(summary.name("sum"), stats.required("sum"));
        for (String extreme : List.of("min", "max")) {
            values.put(summary.name(extreme), isDate ? Pivot.asMillis(stats.at(extreme)) : stats.at(extreme));
        }
    }
}
