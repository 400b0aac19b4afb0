package io.diagon.coordinator.core.cluster;

/** The phases of a search, by their names in {@code phase_took}. */
public enum TimedPhase {
    DFS_PRE_QUERY,
    QUERY,
    FETCH,
    DFS_QUERY,
    EXPAND,
    CAN_MATCH
}
