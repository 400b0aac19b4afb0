package io.diagon.cluster.tests;

import io.diagon.testing.Tools;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A network namespace for each node, joined by a bridge. A namespace has the name of its address. Needs root, iproute2
 * and iptables.
 */
final class Namespaces implements AutoCloseable {
    private static final String BRIDGE = "diagon-test";
    /** Docker makes the firewall drop what a bridge forwards. */
    private static final String FORWARDING = "FORWARD -i " + BRIDGE + " -j ACCEPT";

    private static final String SUBNET = "10.213.77.";
    /** The address at which the nodes reach servers outside the namespaces. */
    static final String OUTSIDE = SUBNET + 1;

    private final Map<String, String> hosts = new LinkedHashMap<>();

    Namespaces(List<String> nodes) {
        nodes.forEach(node -> hosts.put(node, SUBNET + (hosts.size() + 2)));
        close(); // a killed run may have left them
        run("ip link add %1$s type bridge && ip addr add %2$s/24 dev %1$s && ip link set %1$s up"
                .formatted(BRIDGE, OUTSIDE));
        run("iptables -I " + FORWARDING);
        hosts.values().forEach(host -> run("""
            set -e
            ip netns add %1$s
            ip link add v%1$s master %2$s up type veth peer name eth0 netns %1$s
            ip -n %1$s addr add %1$s/24 dev eth0
            ip -n %1$s link set eth0 up
            ip -n %1$s link set lo up""".formatted(host, BRIDGE)));
    }

    static boolean areAvailable() {
        return run("unshare --net iptables -L >/dev/null 2>&1 && command -v ip || true")
                .contains("ip");
    }

    /** The address of each node, by name. */
    Map<String, String> hosts() {
        return hosts;
    }

    /** Drops the packets in one direction. */
    void drop(String from, String to) {
        run("ip netns exec %s iptables -A INPUT -s %s -j DROP".formatted(hosts.get(to), hosts.get(from)));
    }

    /** Drops the calls of one node to the other. Calls in the other direction work, and get their answers. */
    void dropCalls(String from, String to) {
        run("ip netns exec %s iptables -A INPUT -s %s -p tcp --dport 9200:9302 -j DROP"
                .formatted(hosts.get(to), hosts.get(from)));
    }

    void heal() {
        hosts.values().forEach(host -> run("ip netns exec " + host + " iptables -F"));
    }

    @Override
    public void close() {
        hosts.values()
                .forEach(host ->
                        run("ip link del v%1$s 2>/dev/null; ip netns del %1$s 2>/dev/null; true".formatted(host)));
        run("ip link del " + BRIDGE + " 2>/dev/null; iptables -D " + FORWARDING + " 2>/dev/null; true");
    }

    private static String run(String script) {
        return Tools.run(Map.of(), List.of("bash", "-c", script));
    }
}
