package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes new documents and new versions of old ones with bulk requests in a separate thread, and records the
 * acknowledged writes. Requests may fail while nodes are killed, but no acknowledged write may be lost.
 */
final class AcknowledgedWrites implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int BATCH = 20;
    /** Without a pause, the writes take the CPU from the nodes that the test restarts meanwhile. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(Suite.volume(60, 0));

    private final RestClient rest;
    private final String index;
    private final String prefix;
    private final Random random;
    private final Map<String, Acknowledged> acknowledged = new ConcurrentSkipListMap<>();
    private final AtomicLong count = new AtomicLong();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean stopped;
    private long number;

    /**
     * @param version from the response
     * @param sequenceNumber from the response
     * @param value of the document
     */
    private record Acknowledged(long version, long sequenceNumber, long value) {}

    AcknowledgedWrites(RestClient rest, String index, String prefix, long seed) {
        this.rest = rest;
        this.index = index;
        this.prefix = prefix;
        this.random = new Random(seed);
        this.thread = Thread.ofPlatform().name("writer " + prefix).start(this::run);
    }

    /** Number of acknowledged operations. */
    long count() {
        return count.get();
    }

    /** Waits until this many more operations are acknowledged. */
    void awaitMore(int more) throws InterruptedException {
        long wanted = count() + more;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (count() < wanted) {
            assertThat(failure.get()).isNull();
            assertThat(System.nanoTime()).as("waited for acknowledged writes").isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    /** Stops writing and waits for the last response. */
    @Override
    public void close() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Call after {@link #close}. Checks that every acknowledged document has its acknowledged version or a later one.
     */
    void verify() {
        verify(rest, acknowledged);
    }

    /** The same check for another cluster, of the writes that are acknowledged now. */
    Consumer<RestClient> verifierOfWritesSoFar() {
        Map<String, Acknowledged> now = new TreeMap<>(acknowledged);
        return other -> verify(other, now);
    }

    private void verify(RestClient rest, Map<String, Acknowledged> acknowledged) {
        assertThat(failure.get()).isNull();
        List<String> ids = new ArrayList<>(acknowledged.keySet());
        for (int from = 0; from < ids.size(); from += 1000) {
            List<String> some = ids.subList(from, Math.min(ids.size(), from + 1000));
            JsonNode documents = rest.post("/" + index + "/_mget", JSON.writeValueAsString(Map.of("ids", some)))
                    .get("docs");
            for (int i = 0; i < some.size(); i++) {
                JsonNode document = documents.get(i);
                Acknowledged wanted = acknowledged.get(some.get(i));
                assertThat(document.path("found").asBoolean())
                        .as("%s was acknowledged, got %s", some.get(i), document)
                        .isTrue();
                long version = document.get("_version").asLong();
                long sequenceNumber = document.get("_seq_no").asLong();
                long value = document.at("/_source/value").asLong();
                if (version == wanted.version()) {
                    assertThat(new Acknowledged(version, sequenceNumber, value)).isEqualTo(wanted);
                } else {
                    assertThat(version).isGreaterThan(wanted.version());
                    assertThat(sequenceNumber).isGreaterThan(wanted.sequenceNumber());
                    assertThat(value).isGreaterThanOrEqualTo(wanted.value());
                }
            }
        }
    }

    private void run() {
        try {
            while (!stopped) {
                batch();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (RuntimeException | AssertionError e) {
            failure.set(e);
        }
    }

    private void batch() {
        StringBuilder body = new StringBuilder();
        List<String> ids = new ArrayList<>();
        long first = number + 1;
        for (int i = 0; i < BATCH; i++) {
            number++;
            boolean old = number > 100 && random.nextInt(5) == 0;
            ids.add(prefix + (old ? random.nextLong(number - BATCH) + 1 : number));
            body.append("{\"index\":{\"_id\":\"").append(ids.getLast()).append("\"}}\n");
            body.append("{\"value\":").append(number).append(",\"text\":\"value number ");
            body.append(number).append("\"}\n");
        }
        RestClient.Response response;
        try {
            response = rest.send("POST", "/" + index + "/_bulk?timeout=1s", body.toString());
        } catch (UncheckedIOException e) {
            return; // no operation is acknowledged
        }
        if (response.status() != 200) {
            return;
        }
        JsonNode items = response.json().get("items");
        for (int i = 0; i < BATCH; i++) {
            JsonNode item = items.get(i).get("index");
            if (item.get("status").asInt() < 300) {
                acknowledged.put(
                        ids.get(i),
                        new Acknowledged(
                                item.get("_version").asLong(),
                                item.get("_seq_no").asLong(),
                                first + i));
                count.incrementAndGet();
            }
        }
    }
}
