package io.diagon.migration.copy;

import io.diagon.client.RemoteCluster;
import io.diagon.client.Response;
import io.diagon.migration.destination.Installer;
import io.diagon.migration.destination.TargetIndex;
import io.diagon.migration.metadata.Catalog;
import io.diagon.migration.metadata.Definition;
import io.diagon.migration.metadata.Finding;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.OldIndex;
import io.diagon.migration.metadata.Report;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Offers all definitions of the old cluster to an empty Diagon that exists only for this. */
public final class Check {
    private final Installer trial;
    private final @Nullable RemoteCluster target;

    /** @param target null: none. It is only read, to find its templates and the names that it has already */
    public Check(RemoteCluster trial, @Nullable RemoteCluster target) {
        this.trial = new Installer(trial);
        this.target = target;
    }

    /** Adds the findings for the definitions and the indices to the report. It changes only the trial cluster. */
    public void run(Catalog catalog, Report report) {
        if (target != null) {
            copyTemplates(target);
        }
        // The trial must send no message to a real receiver.
        trial.diagon()
                .call(
                        "PUT",
                        "/_cluster/settings",
                        Map.of("persistent", Map.of("plugins.scheduled_jobs.enabled", false)));
        Installer.inOrder(catalog, this::offer, this::offer, report);
    }

    /** The templates of the target may clash with the new templates and names. */
    private void copyTemplates(RemoteCluster from) {
        for (Kind kind : List.of(Kind.COMPONENT_TEMPLATE, Kind.INDEX_TEMPLATE)) {
            for (JsonNode each : from.get("/_" + kind).path(kind + "s")) {
                trial.diagon().send("PUT", kind.path(each.path("name").asString()), each.path(kind.toString()));
            }
        }
        from.get("/_template").forEachEntry((name, body) -> trial.diagon().send("PUT", Kind.TEMPLATE.path(name), body));
    }

    private Finding offer(Definition definition) {
        Finding kept = Finding.accepted(definition.kind(), definition.name(), List.of(Installer.KEPT));
        // Built-in roles and the user admin exist in every Diagon.
        Finding finding = trial.exists(definition.kind(), definition.name()) ? kept : trial.put(definition);
        if (definition.kind() == Kind.SCRIPT && !finding.isBlocking()) {
            finding = findCompileError(definition).orElse(finding);
        }
        if (!finding.isBlocking() && definition.isRunning()) {
            Finding enabled = trial.enable(definition.kind(), definition.name());
            finding = enabled.isBlocking() ? enabled : finding;
        }
        return target != null && new Installer(target).exists(definition.kind(), definition.name())
                ? new Installer(target).keep(definition)
                : finding;
    }

    /**
     * A stored script does not name its context, and is compiled only at its use. So it works if it compiles in any
     * context.
     */
    private Optional<Finding> findCompileError(Definition script) {
        if (!script.body().at("/script/lang").asString("").equals("painless")) {
            return Optional.empty();
        }
        String reason = "";
        for (JsonNode context : trial.diagon().get("/_script_context").path("contexts")) {
            String name = context.path("name").asString();
            Response response = trial.diagon().send("PUT", Kind.SCRIPT.path(script.name()) + "/" + name, script.body());
            if (response.isOk()) {
                return Optional.empty();
            }
            reason = name.equals("field") ? response.reason() : reason;
        }
        return Optional.of(
                Finding.blocks(Kind.SCRIPT, script.name(), "it compiles in no context. As a script field: " + reason));
    }

    /** The index is deleted at once, so that one node can check thousands. */
    private Finding offer(OldIndex index) {
        Optional<Finding> existing = target == null ? Optional.empty() : TargetIndex.findExisting(target, index.name());
        if (existing.isPresent()) {
            return existing.get();
        }
        ObjectNode body = index.definition().body().deepCopy();
        index.aliases().asOptional().ifPresent(aliases -> body.set("aliases", aliases));
        Finding finding = trial.put(new Definition(
                Kind.INDEX, index.name(), body, index.definition().changes()));
        if (!finding.isBlocking()) {
            trial.deleteIndex(index.name(), index.dataStream());
        }
        return finding;
    }
}
