package io.diagon.master.state;

import io.diagon.cluster.ClusterState;
import io.diagon.files.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The empty file {@code restored-UUID-VERSION}, which names the state of a backup. A backup has a snapshot and no log.
 * Ratis begins a log at once, so only the marker tells a later start of the restore. A change of the state ends it.
 *
 * @param name empty: there is no marker
 */
record RestoreMarker(String name) {
    static final RestoreMarker NONE = new RestoreMarker("");

    /**
     * Call it before Ratis opens its log.
     *
     * @param directory the directory {@code current} of Ratis
     * @param snapshot the state in the snapshot; unknown: there is none
     */
    static RestoreMarker open(Path directory, ClusterState snapshot) throws IOException {
        Path file = directory.resolve(nameOf(snapshot));
        try (DirectoryStream<Path> log =
                Files.newDirectoryStream(directory, "{log_*,raft-meta.conf," + JoiningMarker.NAME + "}")) {
            if (snapshot.known() && !log.iterator().hasNext()) {
                Files.write(file, new byte[0]);
                DurableFiles.sync(directory);
            }
        }
        return Files.exists(file) ? new RestoreMarker(nameOf(snapshot)) : NONE;
    }

    boolean names(ClusterState state) {
        return name.equals(nameOf(state));
    }

    private static String nameOf(ClusterState state) {
        return "restored-" + state.clusterUuid() + "-" + state.version();
    }
}
