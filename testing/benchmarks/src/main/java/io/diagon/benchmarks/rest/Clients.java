package io.diagon.benchmarks.rest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Threads that each have one open connection to each side. */
final class Clients implements AutoCloseable {
    private final List<Sides<Connection>> connections = new ArrayList<>();
    private final ExecutorService threads;

    interface Work<T> {
        T run(Sides<Connection> connections) throws IOException;
    }

    Clients(Sides<SearchServer> servers, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            connections.add(servers.map(server -> new Connection(server.endpoint())));
        }
        threads = Executors.newFixedThreadPool(count);
    }

    /** Runs the work on all threads at once, and returns the result of each. */
    <T> List<T> run(Work<T> work) throws InterruptedException {
        List<Callable<T>> tasks = connections.stream()
                .<Callable<T>>map(own -> () -> work.run(own))
                .toList();
        List<T> results = new ArrayList<>();
        for (Future<T> result : threads.invokeAll(tasks)) {
            try {
                results.add(result.get());
            } catch (ExecutionException failed) {
                throw new IllegalStateException("a request failed", failed.getCause());
            }
        }
        return results;
    }

    @Override
    public void close() throws IOException {
        threads.close();
        for (Sides<Connection> own : connections) {
            for (Connection connection : own) {
                connection.close();
            }
        }
    }
}
