package io.diagon.coordinator.api.security;

import io.diagon.memory.FairShare;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** Threads for slow checks of clients that have not logged in. One address cannot fill their queue. Thread-safe. */
final class LoginQueue implements AutoCloseable {
    private static final int CAPACITY = 128;

    private final ExecutorService threads;
    private final FairShare byAddress = new FairShare(() -> CAPACITY);

    LoginQueue(String name, int threadCount) {
        threads = Passwords.threads(name, threadCount, CAPACITY);
    }

    /** The result fails with {@code TOO_MANY_LOGINS} if the address has used its share. */
    <T> CompletableFuture<T> submit(String address, Supplier<T> check) {
        if (!byAddress.tryAcquire(address, 1)) {
            return CompletableFuture.failedFuture(Passwords.tooMany());
        }
        return CompletableFuture.supplyAsync(check, threads).whenComplete((_, _) -> byAddress.release(address, 1));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
