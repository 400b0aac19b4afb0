package io.diagon.coordinator.api.security;

import io.diagon.memory.FairShare;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** Threads for slow checks of clients that have not logged in. One address cannot fill their queue. Thread-safe. */
final class LoginQueue implements AutoCloseable {
    private static final int CAPACITY = 128;

    private final ExecutorService threads;
    private final FairShare byAddress;

    LoginQueue(String name, int threadCount) {
        this(name, threadCount, CAPACITY);
    }

    LoginQueue(String name, int threadCount, int capacity) {
        threads = Passwords.threads(name, threadCount, capacity);
        byAddress = new FairShare(() -> capacity);
    }

    /** The result fails with {@code TOO_MANY_LOGINS} if the address has used its share. */
    <T> CompletableFuture<T> submit(String address, Supplier<T> check) {
        return submit(address, 1, check);
    }

    /** The same for a check that holds the heap of several. */
    <T> CompletableFuture<T> submit(String address, int places, Supplier<T> check) {
        if (!byAddress.tryAcquire(address, places)) {
            return CompletableFuture.failedFuture(Passwords.tooMany());
        }
        return CompletableFuture.supplyAsync(check, threads).whenComplete((_, _) -> byAddress.release(address, places));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
