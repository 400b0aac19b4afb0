package io.diagon.migration.destination;

import io.diagon.client.RemoteCluster;
import io.diagon.client.Response;
import io.diagon.migration.metadata.Catalog;
import io.diagon.migration.metadata.Definition;
import io.diagon.migration.metadata.Finding;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.migration.metadata.OldIndex;
import io.diagon.migration.metadata.Report;
import io.diagon.migration.metadata.Selection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Diagon as the target of a migration. It changes only things that the journal names as parts of this migration. */
public record Target(RemoteCluster diagon, Journal journal) {
    private static final String SELECTION = "selection";
    private static final String POLICIES = "plugins.index_state_management.enabled";
    private static final String WAITING = "waiting-jobs/";
    private static final String PAUSED = "paused-policies";

    /** Returns a handle and sends no request. The index need not exist. */
    public TargetIndex index(String name) {
        return new TargetIndex(diagon, journal, name);
    }

    /** The indices whose copy has begun. */
    public List<TargetIndex> indices() {
        return journal.keys(TargetIndex.STARTS).stream()
                .map(key -> index(key.replace("/", "")))
                .toList();
    }

    /** Stores the selection in the journal, so that later commands can read it with {@link #selection}. */
    public void remember(Selection selection) {
        journal.put(SELECTION, selection);
    }

    /** That of the last copy. */
    public Optional<Selection> selection() {
        return journal.get(SELECTION).asOptional().map(json -> Response.JSON.treeToValue(json, Selection.class));
    }

    /**
     * Creates or updates all definitions and indices, without documents.
     *
     * @param begin creates an index, or goes on with it
     */
    public void install(Catalog catalog, Function<OldIndex, Finding> begin, Report report) {
        Installer.inOrder(catalog, definition -> install(catalog.cluster(), definition), begin, report);
        // A job that Diagon has refused, or has had before, has another finding.
        Set<Finding> installed = catalog.definitions().stream()
                .filter(Definition::isRunning)
                .map(job -> Finding.accepted(job.kind(), job.name(), job.changes()))
                .collect(Collectors.toSet());
        setWaiting(
                WAITING + catalog.cluster() + "/",
                report.stream().filter(installed::contains).toList());
    }

    private Finding install(String cluster, Definition definition) {
        Installer installer = new Installer(diagon);
        String results = definition.target();
        if (!results.isEmpty() && indices().contains(index(results)) && installer.exists(Kind.INDEX, results)) {
            return Finding.blocks(
                    definition.kind(),
                    definition.name(),
                    "an earlier copy has its target. Delete that index in Diagon [" + results + "]");
        }
        String key = definitionKey(cluster, definition.kind()) + RemoteCluster.escape(definition.name()) + "/";
        String fingerprint = Definition.fingerprint(definition.body()) + (definition.isRunning() ? "+" : "");
        JsonNode installed = journal.get(key);
        if (installed.path(0).asString("").equals(fingerprint)) {
            return Response.JSON.treeToValue(installed.path(1), Finding.class);
        }
        if (installed.isMissingNode() && installer.exists(definition.kind(), definition.name())) {
            return installer.keep(definition);
        }
        Finding finding = installer.put(definition);
        if (!finding.isBlocking()) {
            journal.put(key, List.of(fingerprint, finding));
        }
        return finding;
    }

    private static String definitionKey(String cluster, Kind kind) {
        return "definition/" + cluster + "/" + kind + "/";
    }

    /** Whether {@link #enableJobs} has work. */
    public boolean hasWaitingJobs() {
        return !journal.keys(WAITING).isEmpty();
    }

    /** Enables each job that the migration has disabled, once. */
    public void enableJobs(Selection selection, Report report) {
        for (String cluster : journal.keys(WAITING)) {
            List<Finding> left = new ArrayList<>();
            for (Finding job : Response.JSON.treeToValue(journal.get(WAITING + cluster), Finding[].class)) {
                Finding finding = selection
                        .skips(job.kind(), job.name())
                        .map(why -> Finding.skipped(job.kind(), job.name(), why))
                        .orElseGet(() -> new Installer(diagon).enable(job.kind(), job.name()));
                if (finding.verdict() != Finding.Verdict.WORKS) {
                    left.add(job);
                }
                report.add(finding);
            }
            setWaiting(WAITING + cluster, left);
        }
    }

    private void setWaiting(String key, List<Finding> jobs) {
        if (jobs.isEmpty() && !journal.get(key).isMissingNode()) {
            journal.removeAll(key);
        } else if (!jobs.isEmpty() && !journal.get(key).equals(Response.JSON.valueToTree(jobs))) {
            journal.put(key, jobs);
        }
    }

    /** Forgets all of the migration but the jobs that wait. */
    public void forget() {
        journal.retainAll(WAITING);
    }

    /** Deletes the installed definitions that the old cluster no longer has. A kind that could not be listed stays. */
    public void deleteOthers(Catalog all) {
        for (Kind kind : List.of(Kind.values()).reversed()) {
            Kind listed = kind == Kind.WORKFLOW ? Kind.MONITOR : kind; // one request lists both
            if (all.findings().stream().anyMatch(finding -> finding.kind() == listed && finding.isBlocking())) {
                continue;
            }
            for (String key : journal.keys(definitionKey(all.cluster(), kind))) {
                String name = URLDecoder.decode(key.replace("/", ""), StandardCharsets.UTF_8);
                if (all.definitions().stream()
                                .noneMatch(each ->
                                        each.kind() == kind && each.name().equals(name))
                        && new Installer(diagon).delete(kind, name).isOk()) {
                    journal.removeAll(definitionKey(all.cluster(), kind) + key);
                }
            }
        }
    }

    /**
     * Changes all aliases in one request, so that an alias never has two write indices.
     *
     * @param wanted the aliases of each index
     */
    public void setAliases(Map<String, JsonNode> wanted, Report report) {
        Map<String, JsonNode> changed = new TreeMap<>(wanted);
        changed.entrySet().removeIf(entry -> index(entry.getKey()).hasAliases(entry.getValue()));
        if (changed.isEmpty()) {
            return;
        }
        JsonNode present = diagon.get("/_alias?expand_wildcards=all");
        ArrayNode actions = Response.JSON.createArrayNode();
        changed.forEach((name, aliases) -> {
            index(name).suspend(TargetIndex.FOR_WRITES);
            index(name).aliases().propertyNames().stream()
                    .filter(alias -> !aliases.has(alias)
                            && present.path(name).path("aliases").has(alias))
                    .forEach(alias -> actions.addObject()
                            .putObject("remove")
                            .put("index", name)
                            .put("alias", alias));
            aliases.forEachEntry((alias, options) -> actions.addObject()
                    .putObject("add")
                    .setAll(options.asObject())
                    .put("index", name)
                    .put("alias", alias));
        });
        Response response = diagon.send("POST", "/_aliases", Map.of("actions", actions));
        if (response.isOk() || actions.isEmpty()) {
            changed.forEach((name, aliases) -> index(name).recordAliases(aliases));
        } else {
            report.add(Finding.blocks(Kind.INDEX, "aliases", response.reason()));
        }
    }

    /** Policies would roll over and delete indices that the old cluster still writes to. */
    public void pausePolicies() {
        JsonNode settings = diagon.get("/_cluster/settings?flat_settings");
        if (settings.path("transient").path(POLICIES).asBoolean(false)) {
            throw new MigrationFailure("policies cannot pause: remove the transient setting [" + POLICIES + "]");
        }
        if (journal.get(PAUSED).isMissingNode()) {
            JsonNode before = settings.path("persistent");
            journal.put(PAUSED, Collections.singletonMap(POLICIES, before.get(POLICIES)));
        }
        diagon.call("PUT", "/_cluster/settings", Map.of("persistent", Map.of(POLICIES, false)));
    }

    /** Restores the setting that {@link #pausePolicies} has saved. Does nothing if it has saved none. */
    public void resumePolicies() {
        if (!journal.get(PAUSED).isMissingNode()) {
            diagon.call("PUT", "/_cluster/settings", Map.of("persistent", journal.get(PAUSED)));
            journal.removeAll(PAUSED);
        }
    }
}
