package io.diagon.migration.copy;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.destination.Installer;
import io.diagon.migration.destination.TargetIndex;
import io.diagon.migration.metadata.Catalog;
import io.diagon.migration.metadata.Definition;
import io.diagon.migration.metadata.Finding;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.OldIndex;
import io.diagon.migration.metadata.Report;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Offers all definitions of the old cluster to an empty Diagon that exists only for this. */
public final class Check {
    private final Installer trial;
    private final @Nullable RemoteCluster target;

    /** @param target null: none. It is only read, to find names that it has already */
    public Check(RemoteCluster trial, @Nullable RemoteCluster target) {
        this.trial = new Installer(trial);
        this.target = target;
    }

    public void run(Catalog catalog, Report report) {
        Installer.inOrder(catalog, this::offer, this::offer, report);
    }

    private Finding offer(Definition definition) {
        Finding kept = Finding.accepted(definition.kind(), definition.name(), List.of(Installer.KEPT));
        // Built-in roles and the user admin exist in every Diagon.
        Finding finding = trial.exists(definition.kind(), definition.name()) ? kept : trial.put(definition);
        return target != null && new Installer(target).exists(definition.kind(), definition.name()) ? kept : finding;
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
