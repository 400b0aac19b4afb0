package io.diagon.index;

import io.diagon.settings.RemoteClusterSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the remote clusters in index expressions. */
public final class RemoteNames {
    private RemoteNames() {}

    /** The remote clusters of a name such as {@code eu-*:logs}; empty: the name is local. */
    public static List<String> clustersOf(String name, Map<String, String> settings) {
        int colon = name.indexOf(':');
        return colon < 0 || colon == name.length() - 1
                ? List.of()
                : RemoteClusterSettings.all(settings).keySet().stream()
                        .filter(cluster -> Wildcards.matches(name.substring(0, colon), cluster))
                        .toList();
    }

    /** Whether the index expression names a remote cluster. */
    public static boolean isRemote(String expression, Map<String, String> settings) {
        return expression.indexOf(':') >= 0
                && Stream.of(expression.split(",", -1))
                        .anyMatch(name -> !clustersOf(name, settings).isEmpty());
    }
}
