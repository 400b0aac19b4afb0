package io.diagon.cluster;

import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** The indices of a cluster state with their routing: all of them, or those that one user sees. Immutable. */
public sealed interface Indices permits IndexTable, VisibleIndices {
    /** The indices that requests can name. */
    SortedMap<String, IndexMetadata> byName();

    /** By uuid: the targets of running splits, and the indices that splits have replaced. */
    Map<String, IndexMetadata> unlisted();

    /** With the unlisted ones. */
    Map<String, IndexMetadata> byUuid();

    /** By uuid. */
    Map<String, IndexRouting> routing();

    /** The names of the indices of each alias and data stream, both in ascending order. */
    Map<String, ? extends Set<String>> members();

    /** A relocating copy counts on its target. */
    Map<String, Integer> copiesByNode();

    /** The uuids of indices with an initializing copy or an unassigned primary. */
    Set<String> recovering();

    /** The uuids of indices with an unassigned replica. */
    Set<String> lackingReplicas();
}
