package io.diagon.coordinator.api.sql;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.http.GlobalParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.sql.Request;
import io.diagon.sql.Result;
import io.diagon.sql.Sql;
import io.diagon.sql.syntax.Language;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Runs a query of SQL or PPL as a task, and writes its result or its error in the form of OpenSearch's plugin. */
@Component
final class SqlEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> SANITIZE = Parameter.flag("sanitize");
    private static final List<String> FORMATS = List.of("jdbc", "csv", "raw");

    private final ClusterStateWatcher watcher;
    private final Searches searches;
    private final TaskRegistry tasks;

    SqlEndpoint(ClusterStateWatcher watcher, Searches searches, TaskRegistry tasks) {
        this.watcher = watcher;
        this.searches = searches;
        this.tasks = tasks;
    }

    @Override
    public void register(RestRoutes routes) {
        for (Language language : Language.values()) {
            String path = "/_plugins/_" + language.name().toLowerCase(Locale.ROOT);
            routes.post(path, action(language), request -> query(request, language), SANITIZE);
            routes.post(path + "/_explain", action(language), request -> run(request, language, SqlEndpoint::explain));
            routes.post(path + "/close", action(language), request -> close(request, language));
        }
    }

    private static Action action(Language language) {
        return language == Language.SQL ? Action.SQL : Action.PPL;
    }

    private RestResponse query(RestRequest request, Language language) {
        String format = request.get(GlobalParameters.FORMAT, "jdbc").toLowerCase(Locale.ROOT);
        boolean escapesFormulas = request.get(SANITIZE, true) && format.equals("csv");
        return run(request, language, sql -> {
            // The header Accept arrives as a format too, so json is no mistake.
            boolean isText = format.equals("csv") || format.equals("raw");
            if (!FORMATS.contains(format)
                    && !List.of("json", "yaml", "cbor", "smile").contains(format)) {
                throw invalid("[format] must be one of " + FORMATS);
            }
            if (isText && sql.request().fetchSize() > 0) {
                throw invalid("only the format [jdbc] has cursors");
            }
            if (sql.request().asksForPlan()) {
                return explain(sql);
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
        try {
            Request parsed = Request.parse(language, request.json(), request.memory());
            Task task = tasks.register(action(language).permission(), parsed::description, request.memory(), null);
            try (UserCluster cluster = new UserCluster(searches, watcher.current(), request, task)) {
                return cluster.run(() -> work.apply(new Sql(parsed, cluster)));
            }
        } catch (SearchPhaseException failure) {
            return error(language, failure.ofFirstShard());
        } catch (SearchException failure) {
            return error(language, failure);
        }
    }

    private static RestResponse error(Language language, SearchException failure) {
        ErrorCode code = failure.code();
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
                        code.status() == 400
                                ? "Invalid " + language + " query"
                                : "The " + language + " query has failed")
                .writeStringProperty("details", failure.getMessage())
                .writeStringProperty("type", type)
                .writeEndObject()
                .writeNumberProperty("status", code.status())
                .writeEndObject());
    }
}
