package io.diagon.coordinator.core.notifications;

import com.google.common.net.InetAddresses;
import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.settings.AlertingSettings;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Keeps channels away from the services that trust the cluster's network, such as the metadata of a cloud. A sender
 * connects only to an address that this class has returned, so a second answer of the DNS cannot differ.
 */
record DeniedHosts(ClusterState state) {
    /** The addresses of the host. Fails if it is unknown, or if any of them is denied. */
    List<InetAddress> resolve(String host) throws IOException {
        List<String> denied = AlertingSettings.DENIED_HOSTS.in(state.settings());
        List<InetAddress> addresses = List.of(InetAddress.getAllByName(host));
        for (InetAddress address : addresses) {
            // A connection to the wildcard address reaches this machine.
            if (address.isAnyLocalAddress()
                    || address.isMulticastAddress()
                    || denied.stream().anyMatch(entry -> matches(entry.strip(), host, address))) {
                throw new SearchException(
                        ErrorCode.FORBIDDEN,
                        "the setting [" + AlertingSettings.DENIED_HOSTS.name() + "] denies the host of the channel");
            }
        }
        return addresses;
    }

    private boolean matches(String entry, String host, InetAddress address) {
        if (entry.equals(AlertingSettings.NODES)) {
            return !address.isLoopbackAddress()
                    && state.nodes().values().stream().anyMatch(node -> hasAddress(node.getHost(), address));
        }
        if (entry.contains("/")) {
            return isInNetwork(entry, address);
        }
        return InetAddresses.isInetAddress(entry)
                ? InetAddresses.forString(entry).equals(address)
                : entry.equalsIgnoreCase(host.replaceFirst("\\.$", ""));
    }

    private static boolean isInNetwork(String network, InetAddress address) {
        try {
            return new IpSubnetFilterRule(network, IpFilterRuleType.REJECT).matches(new InetSocketAddress(address, 0));
        } catch (IllegalArgumentException malformed) {
            throw SearchException.invalid(
                    "[" + AlertingSettings.DENIED_HOSTS.name() + "] has a malformed network [" + network + "]",
                    malformed);
        }
    }

    private static boolean hasAddress(String host, InetAddress address) {
        try {
            return List.of(InetAddress.getAllByName(host)).contains(address);
        } catch (UnknownHostException gone) {
            return false;
        }
    }
}
