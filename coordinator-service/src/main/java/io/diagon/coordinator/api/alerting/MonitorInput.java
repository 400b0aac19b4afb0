package io.diagon.coordinator.api.alerting;

import com.google.common.base.CaseFormat;
import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.template.Template;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.settings.ValueType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The data that a monitor reads in each period. */
sealed interface MonitorInput permits MonitorInput.Request, MonitorInput.Delegates, DocumentInput {
    sealed interface Request extends MonitorInput {
        /** Returns {@code ctx.results[0]}. Fails unless the response is complete. */
        Map<String, @Nullable Object> read(Reading reading);
    }

    /** The requests of one period, for one user. */
    record Reading(LocalRequests requests, Access access, RequestMemory memory, JobKind.Period period) {
        @Nullable
        Object call(String route, Map<String, String> parameters, ByteString body) {
            return JsonMaps.read(requests.call(access, memory, route, parameters, body, period.endMillis()));
        }

        Map<String, @Nullable Object> object(String route, Map<String, String> parameters, ByteString body) {
            return JsonMaps.cast((Map<?, ?>) Objects.requireNonNull(call(route, parameters, body)));
        }
    }

    static MonitorInput parse(Json input, Trigger.Kind kind) {
        return switch (kind) {
            case PPL_TRIGGER -> {
                input.allowOnly("input", "ppl_input");
                input.required("ppl_input").allowOnly("ppl_input", "query", "query_language");
                ValueType.choice("ppl")
                        .parse(input.required("ppl_input").textOr("query_language", "ppl"), "query_language");
                yield new Ppl(input.required("ppl_input").required("query").asText());
            }
            case CHAINED_ALERT_TRIGGER -> Delegates.parse(input);
            case DOCUMENT_LEVEL_TRIGGER -> DocumentInput.parse(input);
            case BUCKET_LEVEL_TRIGGER -> Search.parse(input);
            case QUERY_LEVEL_TRIGGER -> input.find("uri").isPresent() ? Metrics.parse(input) : Search.parse(input);
        };
    }

    /** The ids of the monitors of a workflow, in their order. */
    record Delegates(List<String> ids) implements MonitorInput {
        /** As in OpenSearch. */
        private static final int MAX_DELEGATES = 25;

        static Delegates parse(Json input) {
            input.allowOnly("input", "composite_input");
            Json sequence = input.required("composite_input").required("sequence");
            sequence.allowOnly("sequence", "delegates");
            List<Json> delegates =
                    new ArrayList<>(sequence.required("delegates").asList());
            for (Json each : delegates) {
                each.allowOnly("delegate", "order", "monitor_id", "chained_monitor_findings");
                if (each.find("chained_monitor_findings").isPresent()) {
                    throw each.error(ErrorCode.UNSUPPORTED_OPERATION, "[chained_monitor_findings] is not supported");
                }
            }
            delegates.sort(
                    Comparator.comparingInt(each -> each.required("order").asInt()));
            List<String> ids = delegates.stream()
                    .map(each -> each.required("monitor_id").asText())
                    .toList();
            if (ids.isEmpty() || ids.size() > MAX_DELEGATES) {
                throw sequence.invalid("a workflow has between [1] and [" + MAX_DELEGATES + "] of [delegates]");
            }
            Monitor.requireUnique("delegates", ids.stream(), sequence);
            return new Delegates(ids);
        }
    }

    /** {@code now} is the end of the period, so a late run finds what a punctual one would have found. */
    record Search(String indices, Template body) implements Request {
        static Search parse(Json input) {
            input.allowOnly("input", "search");
            Json search = input.required("search");
            search.allowOnly("search", "indices", "query");
            String indices = String.join(",", search.required("indices").asTexts());
            if (indices.isEmpty()) {
                throw search.invalid("[indices] must not be empty");
            }
            return new Search(
                    indices,
                    Template.parse(Json.object(search.required("query").asObject("query"))
                            .asTextOrJson()));
        }

        Json bodyOf(JobKind.Period period) {
            Map<String, Long> times = Map.of("period_start", period.startMillis(), "period_end", period.endMillis());
            return Json.parse(ByteString.copyFromUtf8(body.render(times::get)));
        }

        @Override
        public Map<String, @Nullable Object> read(Reading reading) {
            return search(reading, bodyOf(reading.period), false);
        }

        Map<String, @Nullable Object> search(Reading reading, Json query, boolean mayBeMissing) {
            Map<String, @Nullable Object> response = reading.object(
                    "POST /{index}/_search",
                    Map.of(
                            "index",
                            indices,
                            "allow_partial_search_results",
                            "false",
                            "ignore_unavailable",
                            Boolean.toString(mayBeMissing)),
                    query.toBytes());
            boolean lacksCluster = response.get("_clusters") instanceof Map<?, ?> clusters
                    && !Objects.equals(clusters.get("total"), clusters.get("successful"));
            if (lacksCluster || Objects.equals(response.get("timed_out"), true)) {
                throw new SearchException(ErrorCode.RECEIVE_TIMEOUT, "the search has timed out, or lacks a cluster");
            }
            return response;
        }
    }

    /** The result has the members {@code rows}, as objects, and {@code total}. */
    record Ppl(String query) implements Request {
        @Override
        public Map<String, @Nullable Object> read(Reading reading) {
            Map<String, @Nullable Object> response =
                    reading.object("POST /_plugins/_ppl", Map.of(), JsonMaps.write(Map.of("query", query)));
            List<?> schema = (List<?>) Objects.requireNonNull(response.get("schema"));
            List<Map<String, @Nullable Object>> rows = new ArrayList<>();
            for (Object values : (List<?>) Objects.requireNonNull(response.get("datarows"))) {
                Map<String, @Nullable Object> row = new LinkedHashMap<>();
                for (int i = 0; i < schema.size(); i++) {
                    row.put(String.valueOf(((Map<?, ?>) schema.get(i)).get("name")), ((List<?>) values).get(i));
                }
                rows.add(row);
            }
            return new HashMap<>(Map.of("rows", rows, "total", rows.size()));
        }
    }

    /** @param indices empty: all */
    record Metrics(Api api, String indices) implements Request {
        /**
         * @param route the path of its route; with indices, {@code %s} is the element with them
         * @param member takes a response that is a list
         */
        record Api(String path, String route, String member) {}

        private static final List<Api> APIS = List.of(
                new Api("_cluster/health", "/_cluster/health%s", ""),
                new Api("_cluster/settings", "/_cluster/settings", ""),
                new Api("_cluster/stats", "/_cluster/stats", ""),
                new Api("_nodes/stats", "/_nodes/stats", ""),
                new Api("_cat/tasks", "/_tasks", ""),
                new Api("_cat/indices", "/_cat/indices%s", "indices"),
                new Api("_cat/shards", "/_cat/shards%s", "shards"),
                new Api("_cat/pending_tasks", "/_cluster/pending_tasks", ""),
                new Api("_cat/recovery", "%s/_recovery", ""));

        private static final Map<String, String> SHARD_COLUMNS = Map.of(
                "prirep", "primaryOrReplica",
                "recoverysource.type", "recoverySourceType",
                "fielddata.memory_size", "fieldDataMemory",
                "fielddata.evictions", "fieldDataEvictions",
                "query_cache.memory_size", "queryCacheMemory",
                "segments.fixed_bitset_memory", "fixedBitsetMemory",
                "seq_no.max", "maxSeqNo",
                "seq_no.local_checkpoint", "localCheckpoint",
                "seq_no.global_checkpoint", "globalCheckpoint");

        static Metrics parse(Json input) {
            input.allowOnly("input", "uri");
            Json uri = input.required("uri");
            uri.allowOnly("uri", "api_type", "path", "path_params", "url", "clusters");
            if (!uri.at("clusters").elements().isEmpty()) {
                throw uri.error(ErrorCode.UNSUPPORTED_OPERATION, "[clusters] is not supported");
            }
            String named = uri.textOr("path", "").isEmpty()
                    ? uri.textOr("url", "").replaceFirst("^\\w+://[^/]*", "")
                    : uri.textOr("path", "") + "/" + uri.textOr("path_params", "");
            String path = String.join("/", Splitter.on('/').omitEmptyStrings().split(named));
            for (Api api : APIS) {
                if (path.equals(api.path) || (path.startsWith(api.path + "/") && api.route.contains("%s"))) {
                    return new Metrics(api, path.substring(Math.min(path.length(), api.path.length() + 1)));
                }
            }
            throw uri.error(
                    ErrorCode.UNSUPPORTED_OPERATION,
                    "[path] is none of " + APIS.stream().map(Api::path).toList());
        }

        @Override
        public Map<String, @Nullable Object> read(Reading reading) {
            Map<String, String> parameters = new HashMap<>(Map.of("format", "json", "h", "*", "group_by", "none"));
            if (!indices.isEmpty()) {
                parameters.put("index", indices);
            }
            Object response = reading.call(
                    "GET " + api.route.replace("%s", indices.isEmpty() ? "" : "/{index}"),
                    parameters,
                    ByteString.EMPTY);
            if (response instanceof Map<?, ?> stats
                    && stats.get("_nodes") instanceof Map<?, ?> nodes
                    && !Objects.equals(nodes.get("total"), nodes.get("successful"))) {
                throw new SearchException(ErrorCode.RECEIVE_TIMEOUT, "the statistics lack a node");
            }
            if (response instanceof List<?> rows && api.member.equals("shards")) {
                response = new ArrayList<>(
                        rows.stream().map(row -> renamed((Map<?, ?>) row)).toList());
            }
            return response instanceof Map<?, ?> object
                    ? JsonMaps.cast(object)
                    : new HashMap<>(Collections.singletonMap(api.member, response));
        }

        /** OpenSearch's monitors have the columns of shards in camel case, and some under other names. */
        private static Map<String, @Nullable Object> renamed(Map<?, ?> shard) {
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            JsonMaps.cast(shard)
                    .forEach((column, value) -> row.put(
                            SHARD_COLUMNS.getOrDefault(
                                    column,
                                    CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, column.replace('.', '_'))),
                            value));
            return row;
        }
    }
}
