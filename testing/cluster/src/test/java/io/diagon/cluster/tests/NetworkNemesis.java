package io.diagon.cluster.tests;

import io.diagon.testing.LocalCluster;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Injects each kind of fault in turn, into up to three nodes of any role that run in {@link Namespaces}. */
final class NetworkNemesis {
    private enum Fault {
        /** Two groups of nodes lose all packets between them. */
        PARTITION,
        /** One group cannot call the other, but is called by it. */
        ONE_WAY,
        /** Two pairs of nodes lose their packets, and all others still reach both. */
        LINKS,
        PAUSE,
        KILL
    }

    private final LocalCluster cluster;
    private final Namespaces network;
    private final Set<String> neverKilled;
    private final Random random;
    private int faults;

    NetworkNemesis(LocalCluster cluster, Namespaces network, Set<String> neverKilled, Random random) {
        this.cluster = cluster;
        this.network = network;
        this.neverKilled = neverKilled;
        this.random = random;
    }

    /** Injects one fault for at least a second, and repairs it. */
    void injectFault(Duration longest) throws InterruptedException {
        Fault fault = Fault.values()[faults++ % Fault.values().length];
        List<String> nodes = new ArrayList<>(network.hosts().keySet());
        Collections.shuffle(nodes, random);
        List<String> group = nodes.subList(0, 1 + random.nextInt(3));
        List<String> others = nodes.subList(group.size(), nodes.size());
        String[] victims = group.stream()
                .filter(node -> !node.startsWith("coordinator"))
                .filter(node -> fault != Fault.KILL || !neverKilled.contains(node))
                .toArray(String[]::new);
        System.out.println(LocalTime.now().withNano(0) + " " + fault + " of " + group);
        switch (fault) {
            case PARTITION -> group.forEach(one -> others.forEach(other -> separate(one, other)));
            case ONE_WAY -> {
                boolean isOutgoing = random.nextBoolean();
                group.forEach(one ->
                        others.forEach(other -> network.dropCalls(isOutgoing ? one : other, isOutgoing ? other : one)));
            }
            case LINKS -> {
                separate(nodes.get(0), nodes.get(1));
                separate(nodes.get(2), nodes.get(3));
            }
            case PAUSE -> Stream.of(victims).forEach(cluster::freezeNode);
            case KILL -> Stream.of(victims).forEach(cluster::killNode);
        }
        Thread.sleep(random.nextLong(1000, longest.toMillis()));
        network.heal();
        if (fault == Fault.PAUSE) {
            Stream.of(victims).forEach(cluster::thawNode);
        } else if (fault == Fault.KILL && victims.length > 0) {
            cluster.startNodes(victims);
        }
    }

    private void separate(String one, String other) {
        network.drop(one, other);
        network.drop(other, one);
    }
}
