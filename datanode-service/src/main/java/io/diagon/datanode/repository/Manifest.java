package io.diagon.datanode.repository;

import io.diagon.engine.ViewFiles;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.protocol.view.ShardView;
import java.util.stream.Stream;

/**
 * A view of a shard in a repository.
 *
 * @param name {@code BLOB#OFFSET+LENGTH}, so that one request reads it
 * @param content its locations name the repository as this cluster does
 */
public record Manifest(String name, ShardManifest content) {
    public static final Manifest NONE = new Manifest("", ShardManifest.getDefaultInstance());

    static String name(String blob, long offset, long length) {
        return blob + "#" + offset + "+" + length;
    }

    static String blobOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('#')));
    }

    public ShardView view() {
        return content.getView();
    }

    /** Whether the view has the same operations in the same segments. */
    public boolean has(ShardView other) {
        return !name.isEmpty()
                && view().getCheckpoint() == other.getCheckpoint()
                && ViewFiles.withoutLocations(view())
                        .getSegmentsList()
                        .equals(ViewFiles.withoutLocations(other).getSegmentsList());
    }

    /** With its own blob. */
    Stream<String> blobs() {
        return Stream.concat(
                        Stream.of(blobOf(name)),
                        ViewFiles.all(view()).stream()
                                .map(file -> file.getLocation().getBlob()))
                .distinct();
    }
}
