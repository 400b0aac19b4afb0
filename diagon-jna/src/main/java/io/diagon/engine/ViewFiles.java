package io.diagon.engine;

import io.diagon.protocol.view.BlobLocation;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Functions on the files of a view. */
public final class ViewFiles {
    private ViewFiles() {}

    /** The segments, and then the deletions. */
    public static List<ViewFile> all(ShardView view) {
        return Stream.concat(
                        view.getSegmentsList().stream(),
                        view.hasDeletions() ? Stream.of(view.getDeletions()) : Stream.empty())
                .toList();
    }

    /** Returns a copy of the view with the change applied to each segment and to the deletions file. */
    public static ShardView map(ShardView view, UnaryOperator<ViewFile> change) {
        ShardView.Builder changed = view.toBuilder().clearSegments();
        view.getSegmentsList().forEach(segment -> changed.addSegments(change.apply(segment)));
        return (view.hasDeletions() ? changed.setDeletions(change.apply(view.getDeletions())) : changed).build();
    }

    /** Whether at least one segment has a blob location. The deletions file does not count. */
    public static boolean hasRemoteSegments(ShardView view) {
        return view.getSegmentsList().stream().anyMatch(ViewFile::hasLocation);
    }

    /** Returns a copy in which neither the segments nor the deletions file have a blob location. */
    public static ShardView withoutLocations(ShardView view) {
        return map(view, file -> file.toBuilder().clearLocation().build());
    }

    /**
     * Gives each segment the location of an uploaded one with the same content. The other segments stay as they are.
     */
    public static ShardView withLocations(ShardView view, List<ViewFile> uploaded) {
        Map<String, BlobLocation> locations = new HashMap<>();
        uploaded.forEach(file -> locations.put(contentId(file), file.getLocation()));
        return map(view, file -> {
            BlobLocation location = locations.get(contentId(file));
            return location == null
                    ? file
                    : file.toBuilder().setLocation(location).build();
        });
    }

    /** The random part of the name. A resize changes only the number before it. */
    private static String contentId(ViewFile file) {
        return file.getName().substring(file.getName().indexOf('-') + 1);
    }

    /**
     * Whether a copy has the operations of the uploaded view, and needs no blob that the sweep may delete.
     *
     * @param maxSeqNo of its log, which continues its view
     */
    public static boolean mayStandFor(ShardView own, long maxSeqNo, ShardView uploaded) {
        Set<BlobLocation> named =
                uploaded.getSegmentsList().stream().map(ViewFile::getLocation).collect(Collectors.toSet());
        return Math.max(own.getCheckpoint(), maxSeqNo) >= uploaded.getCheckpoint()
                && own.getSegmentsList().stream()
                        .allMatch(file -> !file.hasLocation() || named.contains(file.getLocation()));
    }
}
