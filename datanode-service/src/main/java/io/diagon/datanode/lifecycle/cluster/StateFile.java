package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.cluster.WatchStateResponse;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last cluster state, so that a restarted node can serve its shards while no master answers. The file has a
 * whole state, and then the changes since, each with its length and CRC-32C. It is written anew when the changes are
 * larger than the state. Damaged records are ignored. Used by one thread at a time.
 */
public final class StateFile {
    private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);

    private final Path file;
    private ClusterState written = ClusterState.UNKNOWN;
    /** How many more bytes of changes the file may get. */
    private long room;

    private boolean isDamaged;

    public StateFile(Path file) {
        this.file = file;
    }

    /** Returns the state up to the first damaged record; {@link ClusterState#UNKNOWN} if there is none. */
    public ClusterState read() {
        ClusterState state = ClusterState.UNKNOWN;
        try {
            ByteBuffer records = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
            while (records.hasRemaining()) {
                int length = records.getInt();
                int checksum = records.getInt();
                ByteBuffer content = records.slice(records.position(), length);
                records.position(records.position() + length);
                if (checksum != DurableFiles.checksum(content)) {
                    throw new IOException("checksum does not match");
                }
                state = state.updated(WatchStateResponse.parseFrom(content)).orElse(state);
            }
        } catch (IOException | RuntimeException e) {
            isDamaged = true;
            LOG.warn(
                    "stored cluster state is damaged after version [{}] [{}]: {}", state.version(), file, e.toString());
        }
        return state;
    }

    /** Whether the state that was read may be older than one that the node has acted on. */
    public boolean isDamaged() {
        return isDamaged;
    }

    /** True unless the state replaces the last one that this object wrote. Does not read the file. */
    public boolean has(ClusterState state) {
        return !state.replaces(written);
    }

    /** After a failure, {@link #has} is false. A node with a full disk must still hear that an index is deleted. */
    public void write(ClusterState state) {
        WatchStateResponse update = state.updateFor(room > 0 ? written.clusterUuid() : "", written.version())
                .build();
        long bytes = 2L * Integer.BYTES + update.getSerializedSize();
        try {
            if (update.hasState()) {
                DurableFiles.replace(file, output -> writeRecord(update, output));
                room = bytes;
            } else {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.APPEND)) {
                    writeRecord(update, Channels.newOutputStream(channel));
                    channel.force(false);
                }
                room -= bytes;
            }
            written = state;
            isDamaged = false;
        } catch (IOException e) {
            room = 0;
            LOG.warn("cluster state can not be stored [{}]", file, e);
        }
    }

    /** Encodes the update twice, because the heap may have no room for a copy of a large state. */
    private static void writeRecord(WatchStateResponse update, OutputStream file) throws IOException {
        CRC32C checksum = new CRC32C();
        update.writeTo(new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
        DataOutputStream output = new DataOutputStream(new BufferedOutputStream(file));
        output.writeInt(update.getSerializedSize());
        output.writeInt((int) checksum.getValue());
        update.writeTo(output);
        output.flush();
    }
}
