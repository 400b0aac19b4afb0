package io.diagon.coordinator.api.search;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.template.Template;
import io.diagon.protocol.script.Script;
import io.diagon.script.ScriptThreads;
import io.diagon.script.Scripts;
import java.util.List;
import org.springframework.stereotype.Component;

/** Renders the mustache templates of searches, and answers {@code _render/template}. */
@Component
final class SearchTemplates implements RestEndpoint {
    private final ClusterStateWatcher watcher;
    private final ScriptThreads threads;

    SearchTemplates(ClusterStateWatcher watcher, ScriptThreads threads) {
        this.watcher = watcher;
        this.threads = threads;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost("/_render/template", Action.RENDER_TEMPLATE, this::show);
        routes.getOrPost("/_render/template/{id}", Action.RENDER_TEMPLATE, this::show);
    }

    private RestResponse show(RestRequest request) {
        Json body =
                request.hasVariable("id") ? request.json().with("id", Json.of(request.variable("id"))) : request.json();
        ByteString search = render(body).toBytes();
        return RestResponse.object(json -> RawJson.write(json.writeName("template_output"), search));
    }

    /** Returns the body of the search. Blocks. */
    Json render(Json request) {
        Script script = ScriptParser.template(
                request.with("explain", null).with("profile", null).with("search_pipeline", null));
        Json search = threads.call(_ -> Json.parse(
                ByteString.copyFromUtf8(Template.of(script, watcher.current()).render(Scripts.params(script)::get))));
        for (String option : List.of("explain", "profile", "search_pipeline")) {
            if (request.members().containsKey(option)) {
                search = search.with(option, request.required(option));
            }
        }
        return search;
    }
}
