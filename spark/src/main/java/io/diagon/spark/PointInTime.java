package io.diagon.spark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Serializable;
import java.lang.ref.Cleaner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The point in time of a scan. Spark does not tell a source when a scan has ended, and may run it again later, for
 * example for a lost part of a cache. So the driver renews the point in time until its garbage collector finds this
 * object unused, as Spark does with shuffle files. The copies in the executors own nothing.
 */
record PointInTime(String id, int shards) implements Serializable {
    /** After a crash of the driver, the point in time stays this long. */
    private static final String KEEP_ALIVE = "10m";

    /** A silent coordinator must not delay the renewal of other points in time. */
    private static final Duration BACKGROUND_TIMEOUT = Duration.ofSeconds(10);

    /** An idle driver collects no garbage, but all users share the 300 readers of a data node. */
    private static final int SHARDS_BETWEEN_COLLECTIONS = 50;

    private static final AtomicInteger OPENED_SHARDS = new AtomicInteger();
    private static final Logger LOG = LoggerFactory.getLogger(PointInTime.class);
    private static final Cleaner CLEANER = Cleaner.create();
    /** The client of each open id. */
    private static final Map<String, Client> OPEN = new ConcurrentHashMap<>();

    static {
        var unused = Executors.newSingleThreadScheduledExecutor(work -> {
                    Thread thread = new Thread(work, "diagon-points-in-time");
                    thread.setDaemon(true);
                    return thread;
                })
                .scheduleWithFixedDelay(PointInTime::renewAll, 1, 1, TimeUnit.MINUTES);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> OPEN.forEach(PointInTime::close)));
    }

    /** Fails unless all shards answer. */
    static PointInTime open(Options options) {
        Client client = new Client(options);
        String path = options.path("_search/point_in_time?allow_partial_pit_creation=false&keep_alive=" + KEEP_ALIVE);
        JsonNode response = client.retry(() -> {
            try {
                return client.call("POST", path, "");
            } catch (StatusException refused) {
                if (refused.status() == StatusException.TOO_MANY_REQUESTS) {
                    System.gc(); // finished scans may fill the cluster's limit of points in time
                }
                throw refused;
            }
        });
        String id = response.required("pit_id").asText();
        PointInTime opened =
                new PointInTime(id, response.requiredAt("/_shards/total").asInt());
        Client background = new Client(options, BACKGROUND_TIMEOUT);
        OPEN.put(id, background);
        OPENED_SHARDS.addAndGet(opened.shards);
        CLEANER.register(opened, () -> close(id, background));
        return opened;
    }

    /** Begins the body of a request that reads this point in time. */
    ObjectNode newBody() {
        return newBody(id);
    }

    private static ObjectNode newBody(String id) {
        return Client.JSON.createObjectNode().putPOJO("pit", Map.of("id", id, "keep_alive", KEEP_ALIVE));
    }

    private static void renewAll() {
        OPEN.forEach(
                (id, client) -> send(client, "POST", "/_search", newBody(id).put("size", 0)));
        if (OPENED_SHARDS.get() >= SHARDS_BETWEEN_COLLECTIONS) {
            OPENED_SHARDS.set(0);
            System.gc();
        }
    }

    private static void close(String id, Client client) {
        if (OPEN.remove(id, client)) {
            send(client, "DELETE", "/_search/point_in_time", Client.JSON.valueToTree(Map.of("pit_id", List.of(id))));
        }
    }

    private static void send(Client client, String method, String path, JsonNode body) {
        try {
            client.call(method, path, body.toString());
        } catch (IOException failure) {
            LOG.info("{} {} failed, so a point in time may expire: {}", method, path, failure.toString());
        }
    }
}
