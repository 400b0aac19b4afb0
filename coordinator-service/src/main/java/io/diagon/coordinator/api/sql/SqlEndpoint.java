package io.diagon.coordinator.api.sql;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.tasks.SearchTasks;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.core.worker.Counts;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.coordinator.http.GlobalParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.settings.QuerySettings;
import io.diagon.settings.Setting;
import io.diagon.sql.Request;
import io.diagon.sql.Result;
import io.diagon.sql.Sql;
import io.diagon.sql.export.ExportFormat;
import io.diagon.sql.export.ResultExport;
import io.diagon.sql.spill.SpillDirectory;
import io.diagon.sql.syntax.Language;
import io.diagon.text.LowerCase;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Runs a query of SQL or PPL as a task, and writes its result or its error in the form of OpenSearch's plugin. */
@Component
final class SqlEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> SANITIZE = Parameter.flag("sanitize");
    private static final Parameter<Void> NO_CSV = Parameter.withoutEffect("sanitize", "The response is no CSV.");
    private static final Logger LOG = LoggerFactory.getLogger(SqlEndpoint.class);
    private static final int LOGGED_CHARACTERS = 1000;
    private static final List<String> FORMATS = List.of("jdbc", "csv", "raw", "arrow");

    private final CrossClusterSearches clusters;
    private final ClusterStateWatcher watcher;
    private final Searches searches;
    private final TaskRegistry tasks;
    private final SearchTasks timeouts;
    private final SpillDirectory spills;
    private final QueryStats stats;
    private final Supplier<Counts> statsOfNode;

    SqlEndpoint(
            ClusterStateWatcher watcher,
            Searches searches,
            TaskRegistry tasks,
            NodeProcesses processes,
            SearchTasks timeouts,
            SpillDirectory spills,
            InstantSource clock,
            CrossClusterSearches clusters) {
        this.clusters = clusters;
        this.watcher = watcher;
        this.searches = searches;
        this.tasks = tasks;
        this.timeouts = timeouts;
        this.spills = spills;
        this.stats = new QueryStats(
                clock, () -> QuerySettings.STATS_SECONDS.in(watcher.current().settings()));
        this.statsOfNode = processes.sum(
                "sql",
                Counts.class,
                () -> Counts.of(stats.values()),
                path -> path.size() == 1 || path.getLast().endsWith("_total"));
    }

    @Override
    public void register(RestRoutes routes) {
        for (Language language : Language.values()) {
            String path = "/_plugins/_" + LowerCase.of(language.name());
            routes.post(path, action(language), request -> query(request, language), SANITIZE);
            routes.post(
                    path + "/_explain",
                    action(language),
                    request -> run(request, language, SqlEndpoint::explain),
                    NO_CSV);
            routes.post(path + "/close", action(language), request -> close(request, language), NO_CSV);
            routes.get(path + "/stats", Action.NODES_STATS, _ -> stats(), NO_CSV);
            routes.post(path + "/stats", Action.NODES_STATS, _ -> stats(), NO_CSV);
        }
    }

    /** The clients expect this JSON as plain text. */
    private RestResponse stats() {
        return RestResponse.text(
                JsonMapper.shared().writeValueAsString(statsOfNode.get().byName()));
    }

    private static Action action(Language language) {
        return language == Language.SQL ? Action.SQL : Action.PPL;
    }

    private RestResponse query(RestRequest request, Language language) {
        String format = LowerCase.of(request.get(GlobalParameters.FORMAT, "jdbc"));
        boolean escapesFormulas = request.get(SANITIZE, true) && format.equals("csv");
        return run(request, language, sql -> {
            // The header Accept arrives as a format too, so json is no mistake.
            boolean isText = format.equals("csv") || format.equals("raw");
            if (!FORMATS.contains(format)
                    && !List.of("json", "yaml", "cbor", "smile").contains(format)) {
                throw invalid("[format] must be one of " + FORMATS);
            }
            if ((isText || format.equals("arrow")) && sql.request().fetchSize() > 0) {
                throw invalid("only the format [jdbc] has cursors");
            }
            if (sql.request().asksForPlan()) {
                return explain(sql);
            }
            if (format.equals("arrow")) {
                return arrow(sql, request);
            }
            Result result = sql.run();
            if (!isText) {
                return RestResponse.object(result::write);
            }
            Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "text/plain; charset=UTF-8"));
            if (result.isTruncated()) {
                headers.put("Warning", "299 Diagon \"plugins.query.size_limit has cut the result\"");
            }
            String text = result.toText(
                    format.equals("csv") ? ',' : '|',
                    escapesFormulas,
                    request.memory().inSteps());
            return new RestResponse.BytesResponse(200, headers, ByteString.copyFromUtf8(text));
        });
    }

    private static RestResponse arrow(Sql sql, RestRequest request) {
        Result result = sql.runWithoutSizeLimit();
        return new RestResponse.StreamResponse(sql.cluster()::isCancelled, out -> {
            ExportFormat.ARROW.headers(result.rows().size()).forEach(out::header);
            new ResultExport(result).send(out::send, request.memory());
        });
    }

    private static RestResponse explain(Sql sql) {
        ByteString plan = ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(sql.explain()));
        return RestResponse.json(json -> RawJson.copy(json, plan));
    }

    private RestResponse close(RestRequest request, Language language) {
        request.json().required("cursor");
        return run(request, language, sql -> {
            if (!sql.request().scrollId().isEmpty()) {
                sql.cluster().closeScroll(sql.request().scrollId());
            }
            return RestResponse.object(json -> json.writeBooleanProperty("succeeded", true));
        });
    }

    private RestResponse run(RestRequest request, Language language, Function<Sql, RestResponse> work) {
        stats.countRequest(language);
        long start = System.nanoTime();
        try {
            Map<String, String> settings = watcher.current().settings();
            Setting<Boolean> enabled = language == Language.SQL ? QuerySettings.SQL_ENABLED : QuerySettings.PPL_ENABLED;
            if (!enabled.in(settings)) {
                throw invalid("the language is disabled by the setting [" + enabled.name() + "]");
            }
            Request parsed = Request.parse(language, request.json());
            if (parsed.fetchSize() > 0) {
                stats.countCursor(language);
            }
            Task task = tasks.register(action(language).permission(), parsed::description, request.memory(), null);
            Duration timeout = QuerySettings.PPL_TIMEOUT.in(settings);
            if (language == Language.PPL && timeout.isPositive()) {
                timeouts.cancelAfter(timeout, task.cancellation(), request.memory());
            }
            try (UserCluster cluster = new UserCluster(searches, watcher.current(), request, task, clusters, spills)) {
                return cluster.run(() -> work.apply(new Sql(parsed, cluster)));
            } finally {
                logIfSlow(parsed, Duration.ofNanos(System.nanoTime() - start), settings);
            }
        } catch (SearchPhaseException failure) {
            return error(language, failure.ofFirstShard());
        } catch (SearchException failure) {
            return error(language, failure);
        }
    }

    private static void logIfSlow(Request request, Duration took, Map<String, String> settings) {
        if (took.toSeconds() >= QuerySettings.SLOW_SECONDS.in(settings)) {
            String start = request.query().substring(0, Math.min(request.query().length(), LOGGED_CHARACTERS));
            LOG.warn(
                    "slow {} query took [{}] ms [{}]",
                    request.language(),
                    took.toMillis(),
                    start.replaceAll("\\p{Cntrl}", " "));
        }
    }

    private RestResponse error(Language language, SearchException thrown) {
        SearchException failure =
                RequestScope.current().explain(thrown) instanceof SearchException cause ? cause : thrown;
        ErrorCode code = failure.code();
        stats.countFailure(language, code.status());
        String type =
                switch (code) {
                    case PARSING -> "SyntaxCheckException";
                    case ILLEGAL_ARGUMENT -> "SemanticCheckException";
                    default -> code.type();
                };
        return RestResponse.json(code.status(), (RestResponse.ErrorBody) json -> json.writeStartObject()
                .writeObjectPropertyStart("error")
                .writeStringProperty(
                        "reason",
                        code.status() == 400 && code != ErrorCode.TASK_CANCELLED
                                ? "Invalid " + language + " query"
                                : "The " + language + " query has failed")
                .writeStringProperty("details", failure.getMessage())
                .writeStringProperty("type", type)
                .writeEndObject()
                .writeNumberProperty("status", code.status())
                .writeEndObject());
    }
}
