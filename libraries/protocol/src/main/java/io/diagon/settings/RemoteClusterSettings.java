package io.diagon.settings;

import io.diagon.error.SearchException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The cluster settings {@code cluster.remote.NAME.*} of one remote cluster.
 *
 * @param addresses the {@code host:port} of the REST API of its coordinators; empty: there is no such cluster
 */
public record RemoteClusterSettings(boolean isProxy, List<String> addresses, boolean skipsUnavailable) {
    /** A regular expression. */
    public static final String CLUSTER_NAME = "[\\w-]{1,255}";

    static final Pattern NAMES =
            Pattern.compile("cluster\\.remote\\.(" + CLUSTER_NAME + ")\\.(seeds|mode|proxy_address|skip_unavailable)");

    private static final Pattern ADDRESS = Pattern.compile("(?:[\\p{Alnum}.-]+|\\[[\\p{XDigit}:.]+]):(\\d{1,5})");

    static Setting<?> setting(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "mode" -> Setting.dynamic(name, "sniff", ValueType.choice("sniff", "proxy"));
            case "skip_unavailable" -> Setting.dynamic(name, "false", ValueType.bool());
            default -> Setting.dynamic(name, "", RemoteClusterSettings::parseAddresses);
        };
    }

    private static List<String> parseAddresses(String text, String setting) {
        List<String> addresses = ValueType.list().parse(text, setting);
        for (String address : addresses) {
            Matcher parts = ADDRESS.matcher(address);
            if (!parts.matches() || Integer.parseInt(parts.group(1)) > 0xFFFF) {
                throw SearchException.invalid(
                        "remote hosts need to be configured as [host:port], found [" + address + "] instead");
            }
        }
        return addresses;
    }

    /** Reads the settings of the cluster with this name. */
    public static RemoteClusterSettings of(String cluster, Map<String, String> settings) {
        String prefix = "cluster.remote." + cluster + ".";
        boolean isProxy = "proxy".equalsIgnoreCase(settings.get(prefix + "mode"));
        String addresses = prefix + (isProxy ? "proxy_address" : "seeds");
        return new RemoteClusterSettings(
                isProxy,
                parseAddresses(settings.getOrDefault(addresses, ""), addresses),
                Boolean.parseBoolean(settings.get(prefix + "skip_unavailable")));
    }

    /** The remote clusters by name. */
    public static SortedMap<String, RemoteClusterSettings> all(Map<String, String> settings) {
        SortedMap<String, RemoteClusterSettings> clusters = new TreeMap<>();
        names(settings).forEach(name -> clusters.put(name.group(1), of(name.group(1), settings)));
        clusters.values().removeIf(cluster -> cluster.addresses.isEmpty());
        return clusters;
    }

    static Stream<Matcher> names(Map<String, String> settings) {
        return settings.keySet().stream().map(NAMES::matcher).filter(Matcher::matches);
    }

    static void checkTogether(Set<String> changed, Map<String, String> all) {
        names(all).filter(name -> changed.contains(name.group())).forEach(name -> {
            RemoteClusterSettings cluster = of(name.group(1), all);
            if (name.group(2).equals(cluster.isProxy ? "seeds" : "proxy_address")
                    && !"".equals(all.get(name.group()))) {
                throw SearchException.invalid(
                        "Setting \"%s\" cannot be used with the configured \"cluster.remote.%s.mode\""
                                .formatted(name.group(), name.group(1)));
            }
            if (name.group(2).equals("skip_unavailable") && cluster.addresses.isEmpty()) {
                throw SearchException.invalid(
                        "Cannot configure setting [" + name.group() + "] if remote cluster is not enabled.");
            }
        });
    }
}
