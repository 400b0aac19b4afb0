package io.diagon.coordinator.api.alerting;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.primitives.Doubles;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.settings.ValueType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * A script that selects buckets of an aggregation. Each selected bucket is an alert.
 *
 * @param parent the names of the aggregations down to the one with the buckets
 * @param variables paths within a bucket, as in {@code bucket_selector}
 * @param filters by the name of a composite source; by an empty name for other keys
 */
record BucketCondition(
        List<String> parent,
        Map<String, String> variables,
        Script script,
        boolean insertsZeros,
        Map<String, Json> filters)
        implements Trigger.Condition {
    /** All pages of a composite aggregation are read, so small ones would only cost more searches. */
    private static final int PAGE_SIZE = 1000;

    static BucketCondition parse(Json json) {
        json.allowOnly(
                "condition",
                "parent_bucket_path",
                "buckets_path",
                "script",
                "gap_policy",
                "composite_agg_filter",
                "filter");
        Map<String, Json> filters = new HashMap<>(
                json.find("composite_agg_filter").orElse(Json.EMPTY_OBJECT).asObject("composite_agg_filter"));
        json.find("filter").ifPresent(filter -> filters.put("", filter));
        filters.values().forEach(filter -> {
            filter.allowOnly("filter", "include", "exclude");
            filter.members().values().forEach(values -> matches(values, ""));
        });
        return new BucketCondition(
                Splitter.on('>').splitToList(json.required("parent_bucket_path").asText()),
                Map.copyOf(Maps.transformValues(json.required("buckets_path").asObject("buckets_path"), Json::asText)),
                ScriptParser.script(json.required("script"), Script.Context.AGGREGATION_SELECTOR),
                ValueType.choice("skip", "insert_zeros")
                        .parse(json.textOr("gap_policy", "skip"), "gap_policy")
                        .equals("insert_zeros"),
                filters);
    }

    /** Fails unless the search has the aggregations that the paths name. */
    BucketCondition check(Json search) {
        Json aggregation = search;
        for (String name : parent) {
            aggregation = child(aggregation, name);
        }
        for (String path : variables.values()) {
            String first = path.split("[>.\\[]", 2)[0];
            if (!first.startsWith("_") && children(aggregation).find(path).isEmpty()) {
                var _ = child(aggregation, first);
            }
        }
        return this;
    }

    private static Json children(Json aggregation) {
        return aggregation.at(aggregation.find("aggs").isPresent() ? "aggs" : "aggregations");
    }

    private static Json child(Json aggregation, String name) {
        return children(aggregation)
                .find(name)
                .orElseThrow(() -> SearchException.invalid("the query lacks the aggregation [" + name + "]"));
    }

    /** The buckets of a response. Those of a keyed aggregation get their {@code key}. */
    List<Map<String, @Nullable Object>> buckets(Map<String, @Nullable Object> response) {
        List<Map<String, @Nullable Object>> buckets = new ArrayList<>();
        switch (aggregation(response).get("buckets")) {
            case List<?> list -> list.forEach(bucket -> buckets.add(JsonMaps.cast((Map<?, ?>) bucket)));
            case Map<?, ?> keyed ->
                keyed.forEach((key, bucket) -> {
                    buckets.add(new LinkedHashMap<>(JsonMaps.cast((Map<?, ?>) bucket)));
                    buckets.getLast().putIfAbsent("key", key);
                });
            case null, default ->
                throw SearchException.invalid("[parent_bucket_path] has no buckets [" + String.join(">", parent) + "]");
        }
        return buckets;
    }

    /** A search without indices has no aggregations. */
    private Map<?, ?> aggregation(Map<String, @Nullable Object> response) {
        Object found = response.get("aggregations");
        if (found == null) {
            return Map.of("buckets", List.of());
        }
        for (String name : parent) {
            found = found instanceof Map<?, ?> map ? map.get(name) : null;
        }
        return found instanceof Map<?, ?> map ? map : Map.of();
    }

    /** The search for the buckets after those of the response; empty if there are none. */
    Optional<Json> nextPage(Json search, Map<String, @Nullable Object> response) {
        Object after = aggregation(response).get("after_key");
        return after == null || buckets(response).isEmpty()
                ? Optional.empty()
                : Optional.of(
                        withAfter(search, 0, Json.parse(JsonMaps.write(after))).with("size", Json.of(0)));
    }

    private Json withAfter(Json node, int depth, Json after) {
        if (depth == parent.size()) {
            Json composite = node.required("composite");
            int size =
                    Math.max(PAGE_SIZE, composite.find("size").map(Json::asInt).orElse(0));
            return node.with("composite", composite.with("after", after).with("size", Json.of(size)));
        }
        String name = parent.get(depth);
        return node.with(
                node.find("aggs").isPresent() ? "aggs" : "aggregations",
                withAfter(child(node, name), depth + 1, after).under(name));
    }

    /** Runs on a thread of scripts. */
    boolean selects(Map<String, @Nullable Object> bucket, Scripts scripts) {
        Object key = bucket.get("key");
        for (Map.Entry<String, Json> filter : filters.entrySet()) {
            String value = String.valueOf(key instanceof Map<?, ?> sources ? sources.get(filter.getKey()) : key);
            if (!filter.getValue().find("include").map(in -> matches(in, value)).orElse(true)
                    || filter.getValue()
                            .find("exclude")
                            .map(out -> matches(out, value))
                            .orElse(false)) {
                return false;
            }
        }
        return Objects.equals(
                true,
                scripts.run(
                        script,
                        arguments ->
                                variables.forEach((name, path) -> arguments.params.put(name, value(bucket, path)))));
    }

    /** @param values a list, or a regular expression */
    private static boolean matches(Json values, String value) {
        try {
            return values.isArray() ? values.asTexts().contains(value) : Pattern.matches(values.asText(), value);
        } catch (PatternSyntaxException malformed) {
            throw values.invalid("the filter is no regular expression [" + values.text() + "]");
        }
    }

    private double value(Map<String, @Nullable Object> bucket, String path) {
        Object found = bucket;
        for (String name : Splitter.on('>').split(path)) {
            found = member(found, name, path);
        }
        if (found instanceof Map<?, ?> aggregation) {
            found = member(aggregation, aggregation.containsKey("value") ? "value" : "_count", path);
        }
        return found instanceof Number number ? number.doubleValue() : insertsZeros ? 0 : Double.NaN;
    }

    /** @param name of an aggregation or a value, or of both, such as {@code stats.avg} or {@code ranks[99.0]} */
    private static @Nullable Object member(@Nullable Object parent, String name, String path) {
        if (parent instanceof Map<?, ?> map) {
            String own = name.equals("_count") ? "doc_count" : name.equals("_key") ? "key" : name;
            if (map.containsKey(own)) {
                return map.get(own);
            }
            Double percent = Doubles.tryParse(name);
            if (percent != null
                    && map.get("values") instanceof Map<?, ?> values
                    && values.containsKey(percent.toString())) {
                return values.get(percent.toString());
            }
            String[] parts = name.replace("]", "").split("[.\\[]", 2);
            if (parts.length == 2) {
                return member(member(map, parts[0], path), parts[1], path);
            }
        }
        throw SearchException.invalid("[buckets_path] names no value [" + path + "]");
    }

    /** The values of a bucket's key, in the order of the composite sources. */
    static List<String> keysOf(Map<String, @Nullable Object> bucket) {
        Object key = bucket.getOrDefault("key_as_string", bucket.get("key"));
        return key instanceof Map<?, ?> sources
                ? sources.values().stream().map(String::valueOf).toList()
                : List.of(String.valueOf(key));
    }
}
