package io.diagon.migration.destination;

import io.diagon.client.RemoteCluster;
import io.diagon.client.Response;
import io.diagon.migration.metadata.Catalog;
import io.diagon.migration.metadata.Definition;
import io.diagon.migration.metadata.Finding;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.OldIndex;
import io.diagon.migration.metadata.OldSettings;
import io.diagon.migration.metadata.Report;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Offers definitions to a Diagon. Its own validation decides whether one works. */
public record Installer(RemoteCluster diagon) {
    public static final String KEPT = "Diagon keeps its own definition of this name";

    /** Asks Diagon. The statuses 400 and 404 mean false, and any other error status throws. */
    public boolean exists(Kind kind, String name) {
        Response response = diagon.send("GET", kind.path(name), null);
        if (response.status() != 404 && response.status() != 400) {
            response.requireOk();
        }
        // Every cluster begins with an empty mapping of this role. It must not keep the old administrators out.
        boolean isInitial = kind == Kind.ROLE_MAPPING
                && name.equals("all_access")
                && response.json().path(name).valueStream().allMatch(JsonNode::isEmpty);
        return response.isOk() && !isInitial;
    }

    /** Judges a definition whose name Diagon has. The indices keep their age, so another policy may delete them. */
    public Finding keep(Definition definition) {
        return definition.kind() == Kind.POLICY
                        && !steps(diagon.get(Kind.POLICY.path(definition.name())))
                                .equals(steps(definition.body()))
                ? Finding.blocks(
                        Kind.POLICY,
                        definition.name(),
                        "Diagon has another policy of this name. --exclude policy:NAME accepts it")
                : Finding.accepted(definition.kind(), definition.name(), List.of(KEPT));
    }

    /** Leaves out most options of actions, because OpenSearch adds their defaults. */
    private static List<Object> steps(JsonNode body) {
        List<Object> steps = new ArrayList<>(List.of(body.at("/policy/default_state")));
        for (JsonNode state : body.at("/policy/states")) {
            steps.add(state.path("name"));
            for (JsonNode action : state.path("actions")) {
                steps.addAll(action.propertyNames());
                steps.add(action.at("/snapshot/repository"));
                action.path("rollover")
                        .asObjectOpt()
                        .ifPresent(rollover -> steps.add(rollover.deepCopy().without("copy_alias")));
            }
            state.path("transitions").forEach(steps::add);
        }
        steps.removeAll(List.of("retry", "timeout"));
        return steps;
    }

    /** Offers everything in the order of {@link Kind}, and reports each finding. */
    public static void inOrder(
            Catalog catalog,
            Function<Definition, Finding> offer,
            Function<OldIndex, Finding> offerIndex,
            Report report) {
        Predicate<Definition> isEarly = definition -> definition.kind().compareTo(Kind.INDEX) < 0;
        inRounds(catalog.definitions().stream().filter(isEarly), offer, report);
        catalog.indices().stream().map(offerIndex).forEach(report::add);
        inRounds(catalog.definitions().stream().filter(isEarly.negate()), offer, report);
    }

    /** A definition may need another one of its kind, so refused ones are offered again while others succeed. */
    private static void inRounds(Stream<Definition> definitions, Function<Definition, Finding> offer, Report report) {
        List<Definition> open =
                definitions.sorted(Comparator.comparing(Definition::kind)).toList();
        while (!open.isEmpty()) {
            List<Definition> refused = new ArrayList<>();
            List<Finding> refusals = new ArrayList<>();
            for (Definition definition : open) {
                Finding finding = offer.apply(definition);
                if (finding.isBlocking()) {
                    refused.add(definition);
                    refusals.add(finding);
                } else {
                    report.add(finding);
                }
            }
            if (refused.size() == open.size()) {
                refusals.forEach(report::add);
                return;
            }
            open = refused;
        }
    }

    /**
     * Creates or replaces the thing. An index setting that Diagon refuses by name is dropped, unless answers depend on
     * it.
     */
    public Finding put(Definition definition) {
        Kind kind = definition.kind();
        ObjectNode body = definition.body().deepCopy();
        if (kind == Kind.USER && body.path("hash").asString().isEmpty()) {
            return Finding.blocks(
                    kind, definition.name(), "the API hides its password. --users reads the hash from a file");
        }
        if (kind == Kind.POLICY || kind.hasTarget()) {
            delete(kind, definition.name());
        }
        List<String> changes = new ArrayList<>(definition.changes());
        while (true) {
            Response response = store(kind, definition.name(), body);
            if (response.isOk()) {
                return Finding.accepted(kind, definition.name(), changes);
            }
            String reason = response.reason();
            JsonNode settings = Definition.settingsOf(body);
            Optional<String> refused = settings.propertyNames().stream()
                    .filter(name -> reason.contains("[" + name + "]") && !OldSettings.isEssential(name))
                    .findFirst();
            if (refused.isEmpty()) {
                boolean lacksSecurity = kind.needsSecurity() && reason.contains("no handler found");
                return Finding.blocks(kind, definition.name(), lacksSecurity ? "Diagon runs without security" : reason);
            }
            settings.asObject().remove(refused.get());
            changes.add("drops " + refused.get() + ", because Diagon refuses it");
        }
    }

    private Response store(Kind kind, String name, ObjectNode body) {
        return switch (kind) {
            case CHANNEL, MONITOR, WORKFLOW -> {
                if (exists(kind, name)) {
                    yield diagon.send("PUT", kind.path(name), body);
                }
                yield kind == Kind.CHANNEL
                        ? diagon.send("POST", kind.path(), body.put("config_id", name))
                        : diagon.send("POST", kind.path() + "?id=" + RemoteCluster.escape(name), body);
            }
            case INDEX -> diagon.send("PUT", kind.path(name) + "?wait_for_active_shards=0", body);
            default -> diagon.send("PUT", kind.path(name), body);
        };
    }

    /** Enables a job as Diagon has it now. Only this checks the query of a monitor. */
    public Finding enable(Kind kind, String name) {
        Response response = kind.hasTarget()
                ? diagon.send("POST", kind.path(name) + "/_start", null)
                : diagon.send("GET", kind.path(name), null);
        if (response.isOk() && !kind.hasTarget()) {
            ObjectNode job = response.json().path(kind.toString()).asObject();
            response = diagon.send("PUT", kind.path(name), job.put("enabled", true));
        }
        return response.isOk()
                ? Finding.accepted(kind, name, List.of())
                : Finding.blocks(kind, name, response.reason());
    }

    /** Succeeds if the thing is missing. */
    public Response delete(Kind kind, String name) {
        Response response = diagon.send("DELETE", kind.path(name), null);
        return response.status() == 404 ? new Response(response.origin(), 200, response.body()) : response;
    }

    /** Only its data stream can delete a write index. */
    public void deleteIndex(String name, String dataStream) {
        Response response = delete(Kind.INDEX, name);
        if (!response.isOk() && !dataStream.isEmpty()) {
            String path = "/_data_stream/" + RemoteCluster.escape(dataStream);
            if (diagon.get(path).at("/data_streams/0/indices").size() == 1) {
                response = diagon.send("DELETE", path, null);
            }
        }
        response.requireOk();
    }
}
