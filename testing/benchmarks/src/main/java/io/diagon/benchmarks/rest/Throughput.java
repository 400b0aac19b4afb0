package io.diagon.benchmarks.rest;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;

/**
 * Measures how many requests per second both sides answer in a closed loop. In a round, each side has one turn with
 * each class. The speed of a virtual machine drifts, so the two turns of a class are short and follow each other, and
 * the side that begins alternates.
 */
final class Throughput {
    private final Sides<SearchServer> servers;
    private final int connections;

    Throughput(Sides<SearchServer> servers, int connections) {
        this.servers = servers;
        this.connections = connections;
    }

    /**
     * @param classes the requests of each side, by the name of their class
     * @param warmUp number of rounds that do not count, before the others
     */
    List<ClassResult> measure(Map<String, Sides<List<byte[]>>> classes, int warmUp, int rounds, Duration turn)
            throws IOException, InterruptedException {
        Map<String, List<Sides<Turn>>> turns = new LinkedHashMap<>();
        try (Clients clients = new Clients(servers, connections)) {
            for (int round = 0; round < warmUp + rounds; round++) {
                System.err.printf("Round %d of %d%s%n", round + 1, warmUp + rounds, round < warmUp ? ": warm-up" : "");
                for (Map.Entry<String, Sides<List<byte[]>>> each : classes.entrySet()) {
                    Turn[] both = new Turn[2];
                    for (int side : List.of(round % 2, 1 - round % 2)) {
                        List<byte[]> requests = each.getValue().get(side);
                        // Each round starts at another request, the same on both sides.
                        both[side] = run(clients, side, requests, round * requests.size() / rounds, turn);
                    }
                    turns.computeIfAbsent(each.getKey(), _ -> new ArrayList<>()).add(Sides.of(side -> both[side]));
                }
            }
        }
        return classes.entrySet().stream()
                .map(each -> new ClassResult(
                        each.getKey(),
                        each.getValue().diagon().size(),
                        turns.getOrDefault(each.getKey(), List.of()).subList(warmUp, warmUp + rounds)))
                .toList();
    }

    private Turn run(Clients clients, int side, List<byte[]> requests, int first, Duration turn)
            throws IOException, InterruptedException {
        AtomicInteger next = new AtomicInteger(first);
        double cpuBefore = servers.get(side).usage().cpuSeconds();
        long start = System.nanoTime();
        List<Histogram> latencies = clients.run(own -> {
            Histogram micros = Turn.noLatencies();
            long sent = System.nanoTime();
            do {
                own.get(side).exchange(requests.get(next.getAndIncrement() % requests.size()));
                long answered = System.nanoTime();
                micros.recordValue((answered - sent) / 1_000);
                sent = answered;
            } while (sent - start < turn.toNanos());
            return micros;
        });
        double seconds = (System.nanoTime() - start) / 1e9;
        double cpuSeconds = servers.get(side).usage().cpuSeconds() - cpuBefore;
        Histogram all = Turn.noLatencies();
        latencies.forEach(all::add);
        return new Turn(all, seconds, cpuSeconds);
    }
}
