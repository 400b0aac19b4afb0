package io.diagon.master.state;

import io.diagon.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * An empty file, which exists while a master that began empty has only a part of the leader's log. Its lost volume may
 * have confirmed later entries. With its vote, a master without them could win an election.
 */
record JoiningMarker(RaftServer.Division division) {
    static final String NAME = "joining";

    boolean exists() {
        return Files.exists(file());
    }

    /** Call it before entries or a snapshot arrive. They name the members, and Ratis votes as soon as it knows them. */
    void createIfEmpty() throws IOException {
        if (division.getRaftConf().getCurrentPeers().isEmpty()) {
            Files.write(file(), new byte[0]);
            DurableFiles.sync(directory());
        }
    }

    /** A new leader may not know the commit index. But an entry of its own term follows all that others committed. */
    AppendEntriesReplyProto deleteIfCaughtUp(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        TermIndex last = RaftTransport.lastOf(request);
        try {
            if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
                    && last.getTerm() == request.getLeaderTerm()
                    && last.getIndex() >= request.getLeaderCommit()
                    && last.getIndex() <= division.getRaftLog().getFlushIndex()
                    && Files.deleteIfExists(file())) {
                DurableFiles.sync(directory());
            }
            return reply;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Path file() {
        return directory().resolve(NAME);
    }

    private Path directory() {
        return division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }
}
