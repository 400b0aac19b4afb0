package io.diagon.coordinator.api.transforms;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.settings.IndexSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes the keys and the values of each group as usual fields. A group has the documents of all source indices. */
record Transform(Json json, List<Dimension> dimensions) implements Pivot {
    private static final List<String> METRICS =
            List.of("sum", "max", "min", "value_count", "avg", "cardinality", "percentiles", "scripted_metric");

    private static final Json DYNAMIC_TEMPLATES = Json.parse(ByteString.copyFromUtf8("""
        [{"strings": {"match_mapping_type": "string", "mapping": {"type": "keyword"}}},
         {"decimals": {"match_mapping_type": "double", "mapping": {"type": "double"}}}]"""));

    static Transform parse(Json json) {
        json.allowOnly(
                "transform",
                "source_index",
                "target_index",
                "page_size",
                "data_selection_query",
                "groups",
                "aggregations");
        List<Dimension> groups = Pivot.dimensions(json.required("groups"));
        Json metrics = json.find("aggregations").orElse(Json.EMPTY_OBJECT);
        metrics.asObject("aggregations").forEach((name, metric) -> {
            if (metric.members().size() != 1
                    || !METRICS.containsAll(metric.members().keySet())) {
                throw metric.error(ErrorCode.UNSUPPORTED_OPERATION, "aggregation [" + name + "] is none of " + METRICS);
            }
            if (groups.stream().anyMatch(group -> group.target().equals(name))) {
                throw metric.invalid("aggregation [" + name + "] has the name of a group");
            }
        });
        return new Transform(
                json.with("groups", Pivot.toJson(groups))
                        .with("aggregations", metrics)
                        .with(
                                "data_selection_query",
                                json.find("data_selection_query").orElse(Json.EMPTY_OBJECT.under("match_all"))),
                groups);
    }

    @Override
    public Json query() {
        return json.required("data_selection_query");
    }

    /** The aggregations have numbers, because a bucket has members with names of its own. */
    @Override
    public Json metrics() {
        Map<String, Json> numbered = new LinkedHashMap<>();
        named().values().forEach(metric -> numbered.put("m" + numbered.size(), metric));
        return Json.object(numbered);
    }

    private Map<String, Json> named() {
        return json.required("aggregations").members();
    }

    @Override
    public Json targetDefinition(SourceFields fields) {
        Map<String, Json> properties = new LinkedHashMap<>();
        dimensions.forEach(group -> properties.put(group.target(), group.mapping(fields)));
        named().forEach((name, metric) -> {
            if (isDate(metric, fields)) {
                properties.put(name, Json.of("date").under("type"));
            }
        });
        return Json.object(properties)
                .under("properties")
                .with("dynamic_templates", DYNAMIC_TEMPLATES)
                .under("mappings");
    }

    private static boolean isDate(Json metric, SourceFields fields) {
        return Stream.of("min", "max", "avg")
                .anyMatch(type -> metric.find(type).isPresent()
                        && fields.isDate(metric.at(type).textOr("field", "")));
    }

    @Override
    public void checkTarget(IndexMetadata target) {
        if (IndexSettings.IS_ROLLUP.in(target.getSettingsMap())) {
            throw SearchException.invalid("the target of a transform is a rollup index [" + target.getName() + "]");
        }
    }

    @Override
    public WriteOperation.Builder toDocument(
            Group group, String jobId, List<SearchRequest.Target> sources, SourceFields fields) {
        Json document = valuesOf(group, fields).with("transform._id", Json.of(jobId));
        return WriteOperation.newBuilder().setId(group.id(jobId)).setSource(document.toBytes());
    }

    Json valuesOf(Group group, SourceFields fields) {
        Map<String, Json> values = new LinkedHashMap<>(group.key().members());
        int number = 0;
        for (Map.Entry<String, Json> metric : named().entrySet()) {
            Json result = group.bucket().required("m" + number++);
            Json value = result.members().getOrDefault("values", result.at("value"));
            values.put(metric.getKey(), isDate(metric.getValue(), fields) ? Pivot.asMillis(value) : value);
        }
        values.put("_doc_count", group.count());
        values.put("transform._doc_count", group.count());
        return Json.object(values);
    }
}
