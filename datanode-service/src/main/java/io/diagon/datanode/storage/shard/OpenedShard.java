package io.diagon.datanode.storage.shard;

import io.diagon.datanode.storage.translog.Translog;
import io.diagon.engine.ShardEngine;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of an open shard.
 *
 * @param maxSeqNo the last operation when the shard was opened; -1: none
 */
public record OpenedShard(ShardEngine engine, Translog translog, ShardMaintenance maintenance, long maxSeqNo) {
    private static final Logger LOG = LoggerFactory.getLogger(OpenedShard.class);

    /** Commits before the shard closes, so that the next opening is faster. A failure is only logged. */
    void finish(ShardId id) {
        try {
            maintenance.finish();
        } catch (SearchException e) {
            LOG.warn("shard is closed without a commit [{}][{}]", id.getIndexName(), id.getNumber(), e);
        }
    }

    /** Closes the parts. A failure is only logged, because everything acknowledged is already on the disk. */
    void close(ShardId id) {
        try {
            engine.close();
            translog.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("shard did not close cleanly [{}][{}]", id.getIndexName(), id.getNumber(), e);
        }
    }
}
