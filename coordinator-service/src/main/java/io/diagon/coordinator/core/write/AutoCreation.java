package io.diagon.coordinator.core.write;

import com.google.common.collect.Comparators;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.AutoCreateIndex;
import io.diagon.settings.ClusterSettings;
import java.time.Duration;

/** Creates the index that a write names and that does not exist. */
record AutoCreation(ClusterStateWatcher watcher, MasterClient master) {
    /** A healthy cluster needs time for a new index, which a short timeout of a write must not cut off. */
    private static final Duration MIN_LIMIT = Duration.ofSeconds(30);

    /**
     * Returns when the primaries have started, or after the limit.
     *
     * @param isTenant whether the name is the alias of a tenant of OpenSearch Dashboards
     */
    void create(String index, boolean isTenant, Duration timeout) {
        Duration limit = Comparators.max(timeout, MIN_LIMIT);
        CreateIndexCommand.Builder command = isTenant ? tenantIndex(index) : autoCreated(index);
        master.execute(
                ClusterCommand.newBuilder()
                        .setCreateIndex(command.setAutoCreate(true))
                        .build(),
                limit);
        // A search that follows the write asks all shards, also those that the write does not need.
        var _ = watcher.await(
                state -> IndexCommands.hasActiveCopies(
                        state,
                        state.writeIndex(index).map(IndexMetadata::getName).orElse(index),
                        1),
                limit);
    }

    private static CreateIndexCommand.Builder tenantIndex(String alias) {
        return CreateIndexCommand.newBuilder()
                .setName(alias + "_1")
                .putAliases(alias, AliasMetadata.getDefaultInstance())
                .putSettings("index.number_of_shards", "1")
                .putSettings("index.auto_expand_replicas", "0-1");
    }

    /** Fails unless {@code action.auto_create_index} allows the index. */
    private CreateIndexCommand.Builder autoCreated(String index) {
        IndexNames.check(index);
        if (IndexNames.isSystem(index)) {
            // It would lack its mapping. The job that writes next creates it.
            throw SearchException.noSuchIndex(index);
        }
        AutoCreateIndex setting =
                ClusterSettings.AUTO_CREATE_INDEX.in(watcher.current().settings());
        boolean allowed = setting.rules().stream()
                .filter(rule -> Wildcards.matches(rule.pattern(), index))
                .findFirst()
                .map(AutoCreateIndex.Rule::allows)
                .orElse(setting.otherwise());
        if (!allowed) {
            throw new SearchException(
                    ErrorCode.INDEX_NOT_FOUND,
                    "no such index [" + index + "] and [" + ClusterSettings.AUTO_CREATE_INDEX.name() + "] is ["
                            + setting.text() + "]");
        }
        return CreateIndexCommand.newBuilder().setName(index);
    }
}
