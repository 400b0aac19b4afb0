package io.diagon.datanode.storage.shard;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.write.WriteOperation;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Indexes the operations that the log has and the engine lacks, when a copy becomes the primary. */
final class LogReplay {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);
    private static final int BATCH_OPERATIONS = 1000;
    private static final int BATCH_BYTES = 4 << 20;

    private final IndexShard shard;
    private final OpenedShard opened;
    private final DynamicMappingWriter writes;
    private final List<WriteOperation> batch = new ArrayList<>();
    private int bytes;
    private long next;

    LogReplay(IndexShard shard, OpenedShard opened, DynamicMappingWriter writes) {
        this.shard = shard;
        this.opened = opened;
        this.writes = writes;
    }

    /** Also refreshes, unless the disk or the memory is full. Nothing may be appended meanwhile. */
    void run() {
        long first = opened.engine().stats().getMaxSeqNo() + 1;
        next = first;
        opened.translog().replay(first - 1, this::add);
        write();
        if (next > first) {
            LOG.info(
                    "translog replayed [{}][{}], operations [{}]",
                    shard.id().getIndexName(),
                    shard.id().getNumber(),
                    next - first);
        }
        try {
            opened.engine().refresh();
        } catch (SearchException e) {
            if (e.code() != ErrorCode.DISK_FULL && e.code() != ErrorCode.CIRCUIT_BREAKING) {
                throw e;
            }
            LOG.warn("primary starts without a refresh: {}", e.getMessage());
            opened.maintenance().written(); // the scheduler repeats the refresh
        }
    }

    private void add(WriteOperation operation) {
        if (operation.getSeqNo() != next) {
            throw gap(next);
        }
        next++;
        batch.add(operation);
        bytes += operation.getSerializedSize();
        if (batch.size() >= BATCH_OPERATIONS || bytes >= BATCH_BYTES) {
            write();
        }
    }

    static SearchException gap(long seqNo) {
        return new SearchException(
                ErrorCode.CORRUPT_INDEX,
                "translog lacks operations that are not in the commit, expected [" + seqNo + "]");
    }

    private void write() {
        if (batch.isEmpty()) {
            return;
        }
        for (int done = 0; done < batch.size(); ) {
            done += writes.replay(shard, opened.engine(), batch.subList(done, batch.size()), opened.engine()::write)
                    .size();
        }
        shard.recovery().replayedLocally(batch.size());
        batch.clear();
        bytes = 0;
    }
}
