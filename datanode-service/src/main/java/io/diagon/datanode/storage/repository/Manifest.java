package io.diagon.datanode.storage.repository;

import io.diagon.engine.ViewFiles;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.protocol.view.BlobLocation;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import io.diagon.settings.IndexSettings;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A view of a shard in a repository.
 *
 * @param name {@code BLOB#OFFSET+LENGTH}, so that one request reads it
 * @param content its locations name the repository as this cluster does
 */
public record Manifest(String name, ShardManifest content) {
    public static final Manifest NONE = new Manifest("", ShardManifest.getDefaultInstance());

    static final String SUFFIX = ".manifest";

    private static final int LARGE_BYTES = 128 << 10;
    private static final Object LARGE_READS = new Object();
    private static final Pattern NAME = Pattern.compile("(.+)#(\\d{1,18})\\+(\\d{1,9})");

    /** The place of a manifest and of its length in their blob. Fails with {@code REPOSITORY} for a malformed name. */
    public static ViewFile file(String name) {
        Matcher place = NAME.matcher(name);
        if (!place.matches()) {
            throw ShardFiles.malformed(name);
        }
        return ViewFile.newBuilder()
                .setName(fileName(name))
                .setBytes(Long.parseLong(place.group(3)) + Integer.BYTES)
                .setLocation(
                        BlobLocation.newBuilder().setBlob(place.group(1)).setOffset(Long.parseLong(place.group(2))))
                .build();
    }

    /** Runs a read of this manifest. Those with a large definition of their index take turns in the process. */
    public static <T> T inTurn(String name, Supplier<T> read) {
        if (file(name).getBytes() < LARGE_BYTES) {
            return read.get();
        }
        synchronized (LARGE_READS) {
            return read.get();
        }
    }

    /** The name of a local copy of {@link #file}. */
    public static String fileName(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)) + SUFFIX;
    }

    static String name(String blob, long offset, long length) {
        return blob + "#" + offset + "+" + length;
    }

    static String blobOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('#')));
    }

    /** The view that the shard had when it was uploaded. */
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

    /**
     * The parts of an index that an import from the repository needs in their newest form. The numbers of replicas may
     * follow the nodes.
     */
    private static List<Object> definitionOf(IndexMetadata index) {
        Map<String, String> settings = new HashMap<>(index.getSettingsMap());
        settings.keySet().removeAll(Set.of(IndexSettings.REPLICAS.name(), IndexSettings.SEARCH_REPLICAS.name()));
        return List.of(index.getMappingVersion(), index.getAliasesVersion(), settings);
    }

    /** Only the first shard uploads for a change of the definition alone. */
    @SuppressWarnings("ReferenceEquality") // saves the copies at each poll of an idle shard
    public static boolean isRedefined(IndexMetadata uploaded, IndexMetadata index, int shard) {
        return shard == 0 && uploaded != index && !definitionOf(uploaded).equals(definitionOf(index));
    }

    /** Whether the definition of the index has changed since the upload. Always false except for shard 0. */
    public boolean lacksDefinition(IndexMetadata index, int shard) {
        return isRedefined(content.getIndex(), index, shard);
    }

    /**
     * Keeps only the names and versions of the index, and for shard 0 the settings, which {@link #lacksDefinition}
     * reads. Otherwise each shard would hold its own old definition.
     */
    public Manifest withoutDefinition(int shard) {
        IndexMetadata index = content.getIndex();
        IndexMetadata.Builder compared = IndexMetadata.newBuilder()
                .setName(index.getName())
                .setUuid(index.getUuid())
                .setCreationMillis(index.getCreationMillis())
                .setSettingsVersion(index.getSettingsVersion())
                .setMappingVersion(index.getMappingVersion())
                .setAliasesVersion(index.getAliasesVersion())
                .putAllSettings(shard == 0 ? index.getSettingsMap() : Map.of());
        return new Manifest(name, content.toBuilder().setIndex(compared).build());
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
