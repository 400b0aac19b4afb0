package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.RolloverCommand;
import java.util.List;

/** Gives an alias or a data stream a new write index. The coordinator has checked the conditions. */
public final class Rollover {
    private Rollover() {}

    /** Fails with {@code VERSION_CONFLICT} if the write index has changed. The uuid is for the new index. */
    public static Decision decide(ClusterState state, RolloverCommand command, String uuid, long nowMillis) {
        String name = command.getName();
        IndexMetadata old = state.writeIndex(name)
                .filter(index -> index.getUuid().equals(command.getOldIndexUuid()))
                .orElseThrow(() -> new SearchException(
                        ErrorCode.VERSION_CONFLICT, "the write index has changed meanwhile [" + name + "]"));
        IndexMetadata.Builder rolled = old.toBuilder().putRolloverMillis(name, nowMillis);
        if (DataStreams.isOf(old, name)) {
            // The template passes such an alias on to the new index.
            old.getAliasesMap().forEach((alias, metadata) -> {
                if (metadata.getIsWriteIndex()) {
                    rolled.putAliases(
                                    alias,
                                    metadata.toBuilder().setIsWriteIndex(false).build())
                            .setAliasesVersion(old.getAliasesVersion() + 1);
                }
            });
            return Decision.inSequence(
                    state,
                    List.of(
                            _ -> Decision.of(Decision.put(rolled.build())),
                            next -> DataStreamChanges.addIndex(next, name, uuid, nowMillis)));
        }
        // An alias with an explicit write index keeps the old index for searches. Any other alias moves.
        AliasMetadata alias = old.getAliasesOrThrow(name);
        if (alias.getIsWriteIndex()) {
            rolled.putAliases(name, alias.toBuilder().setIsWriteIndex(false).build());
        } else {
            rolled.removeAliases(name);
        }
        rolled.setAliasesVersion(old.getAliasesVersion() + 1);
        CreateIndexCommand create =
                command.getIndex().toBuilder().putAliases(name, alias).build();
        return Decision.inSequence(
                state,
                List.of(
                        _ -> Decision.of(Decision.put(rolled.build())),
                        next -> IndexCreation.create(next, create, uuid, nowMillis)));
    }
}
