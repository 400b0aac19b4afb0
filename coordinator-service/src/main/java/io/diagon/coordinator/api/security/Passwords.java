package io.diagon.coordinator.api.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.Hashing;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.cluster.NodeCall;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Checks passwords. bcrypt takes about 60 ms, so results are cached, and one thread does all checks. Addresses with
 * failed logins get a second thread that mostly sleeps: guessing then takes a twentieth of a core. The first attempts
 * for a name never wait there, because many users may share an address. Thread-safe.
 */
public final class Passwords implements AutoCloseable {
    private static final int COST = 10;
    private static final int MIN_BYTES = 8;

    /** bcrypt ignores the rest. */
    private static final int MAX_BYTES = 72;

    /** Such a password needs no turn at an address where it was right before. Guesses from there are not slowed. */
    private static final int LONG_PASSWORD = 24;

    private static final int FAILURES_OF_SUSPECT = 3;
    private static final int FIRST_ATTEMPTS = 2;
    private static final int PAUSE_FACTOR = 19;
    private static final Duration WINDOW = Duration.ofMinutes(5);
    private static final int CACHED = 20_000;

    private final String salt = HexFormat.of().formatHex(SecurityStore.randomSecret());

    /** Checked for unknown users, so that the time of a response does not tell which users exist. */
    private final String unknownHash = BCrypt.gensalt(COST) + ".".repeat(31);

    private final ExecutorService normal = threads("password-checks", 1, 1024);
    private final ExecutorService paced = threads("paced-password-checks", 1, 8);
    private final Cache<String, CompletableFuture<Boolean>> results =
            Caffeine.newBuilder().maximumSize(CACHED).executor(Runnable::run).build();
    /** The long passwords that were right, by address and key. */
    private final Cache<String, Boolean> withoutTurn =
            Caffeine.newBuilder().maximumSize(CACHED).executor(Runnable::run).build();

    /** The logins that wait for a turn or a check, by address. Each keeps its connection, even a closed one. */
    private final FairShare waiting = new FairShare(() -> 2048);

    private final LongSupplier nanoClock;
    private final Cache<String, Guesses> guesses;
    private final Cache<String, Integer> failures;
    private volatile long lastCheckNanos;

    public Passwords(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        guesses = expiringCache(nanoClock, CACHED / 5); // each takes up to 3 KB
        failures = expiringCache(nanoClock, CACHED);
    }

    private static <V> Cache<String, V> expiringCache(LongSupplier nanoClock, int size) {
        return Caffeine.newBuilder()
                .maximumSize(size)
                .executor(Runnable::run)
                .ticker(nanoClock::getAsLong)
                .expireAfterWrite(WINDOW)
                .build();
    }

    static ExecutorService threads(String name, int count, int queue) {
        return new ThreadPoolExecutor(
                count,
                count,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(queue),
                Thread.ofPlatform().name(name).daemon().factory());
    }

    /** Fails with {@code ILLEGAL_ARGUMENT} unless the password has 8 to 72 bytes in UTF-8. */
    public static void checkLength(String password) {
        int bytes = password.getBytes(UTF_8).length;
        if (bytes < MIN_BYTES || bytes > MAX_BYTES) {
            throw SearchException.invalid("a password has " + MIN_BYTES + " to " + MAX_BYTES + " bytes");
        }
    }

    /** Checks the length, then runs bcrypt with a new salt on the calling thread. */
    public static String hash(String password) {
        checkLength(password);
        return BCrypt.hashpw(password, BCrypt.gensalt(COST));
    }

    /**
     * Whether the password is right. Does not block.
     *
     * @param hash null if there is no such user
     */
    public CompletableFuture<Boolean> check(String address, String user, String password, @Nullable String hash) {
        String client = clientKey(address, user);
        String key = sha256(salt + hash + user + ':' + password);
        CompletableFuture<Boolean> result = results.getIfPresent(key);
        if (result != null
                && result.state() == Future.State.SUCCESS
                && result.resultNow()
                && (guesses.getIfPresent(client) == null || withoutTurn.getIfPresent(address + key) != null)) {
            rememberIfLong(address, key, password);
            return result;
        }
        // A guess counts before it is checked. Otherwise a client could try the cache without waiting for bcrypt.
        Guesses tried = guessesOf(client);
        return inTurn(
                address,
                tried,
                key,
                () -> results.get(key, _ -> start(address, password, hash, tried.count() <= FIRST_ATTEMPTS))
                        .whenComplete((isRight, rejected) -> {
                            if (rejected != null) {
                                results.invalidate(key);
                            } else if (isRight) {
                                rememberIfLong(address, key, password);
                                tried.refund(key);
                            }
                        }));
    }

    private void rememberIfLong(String address, String key, String password) {
        if (password.length() >= LONG_PASSWORD) {
            withoutTurn.put(address + key, true);
        }
    }

    /** A stranger chooses the name, so a long one is not kept. */
    private static String clientKey(String address, String user) {
        return address + ' ' + (user.length() > MAX_BYTES ? sha256(user) : user);
    }

    private Guesses guessesOf(String client) {
        return guesses.get(client, _ -> new Guesses(nanoClock.getAsLong()));
    }

    private <T> CompletableFuture<T> inTurn(
            String address, Guesses tried, String key, Supplier<CompletableFuture<T>> check) {
        if (!waiting.tryAcquire(address, 1)) {
            return CompletableFuture.failedFuture(tooMany());
        }
        return awaitTurn(tried, key).thenCompose(_ -> check.get()).whenComplete((_, _) -> waiting.release(address, 1));
    }

    private CompletableFuture<Boolean> awaitTurn(Guesses tried, String key) {
        OptionalLong delay = tried.reserve(key, nanoClock.getAsLong());
        if (delay.isEmpty()) {
            return CompletableFuture.failedFuture(tooMany());
        }
        return delay.getAsLong() == 0
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.supplyAsync(
                        () -> true, CompletableFuture.delayedExecutor(delay.getAsLong(), TimeUnit.NANOSECONDS));
    }

    /**
     * Applies the limit of guesses to a password that another server checks.
     *
     * @param check gets a key of the name and the password, and fails with UNAUTHENTICATED if they are wrong
     */
    <T> CompletableFuture<T> checkElsewhere(
            String address, String user, String password, Function<String, CompletableFuture<T>> check) {
        Guesses tried = guessesOf(clientKey("directory:" + address, LdapLogins.fold(user)));
        String key = sha256(salt + user + ':' + password);
        return inTurn(address, tried, key, () -> check.apply(key)).whenComplete((_, failure) -> {
            if (failure == null || NodeCall.failure(failure).code() == ErrorCode.LOGIN_UNAVAILABLE) {
                tried.refund(key);
            }
        });
    }

    private CompletableFuture<Boolean> start(String address, String password, @Nullable String hash, boolean isFirst) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        BooleanSupplier check = () -> {
            long start = System.nanoTime();
            // A password that is too long is checked too, so that all checks take the same time.
            boolean fits = password.getBytes(UTF_8).length <= MAX_BYTES;
            boolean isRight =
                    BCrypt.checkpw(fits ? password : "", Objects.requireNonNullElse(hash, unknownHash)) && fits;
            lastCheckNanos = System.nanoTime() - start;
            if (!isRight) {
                failures.asMap().merge(address, 1, Integer::sum);
            }
            result.complete(isRight);
            return isRight;
        };
        submit(normal, result, () -> {
            if (failures.asMap().getOrDefault(address, 0) < FAILURES_OF_SUSPECT || (isFirst && hash != null)) {
                var _ = check.getAsBoolean();
            } else if (isFirst) { // there is no end of unknown names, so they only seem to be checked
                var _ = result.completeOnTimeout(false, lastCheckNanos, TimeUnit.NANOSECONDS);
            } else {
                submit(paced, result, () -> pauseIfWrong(check));
            }
        });
        return result;
    }

    private static void pauseIfWrong(BooleanSupplier check) {
        long start = System.nanoTime();
        try {
            if (!check.getAsBoolean()) {
                TimeUnit.NANOSECONDS.sleep(PAUSE_FACTOR * (System.nanoTime() - start));
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private static void submit(Executor thread, CompletableFuture<Boolean> result, Runnable work) {
        try {
            thread.execute(work);
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(tooMany());
        }
    }

    static SearchException tooMany() {
        return new SearchException(ErrorCode.TOO_MANY_LOGINS, "too many failed logins, try again later");
    }

    /** In Base64 for URLs. */
    public static String sha256(String text) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Hashing.sha256().hashString(text, UTF_8).asBytes());
    }

    @Override
    public void close() {
        normal.shutdownNow();
        paced.shutdownNow();
    }
}
