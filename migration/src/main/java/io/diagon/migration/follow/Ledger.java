package io.diagon.migration.follow;

import io.diagon.client.Document;
import io.diagon.client.Response;
import io.diagon.migration.destination.BulkWriter;
import io.diagon.migration.destination.Installer;
import io.diagon.migration.destination.Target;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.source.LiveIndex;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * Finds the documents that the old cluster has deleted. No API lists them, and reading all ids would take minutes at
 * the switch.
 *
 * <p>The ledger is a hidden index in Diagon. It has an entry for each document, with its sequence number in the old
 * cluster. A histogram of these numbers differs from that of the old shard only where documents have gone. Histograms
 * with ever narrower buckets then lead to them. So the number of requests depends on the number of deletions, and not
 * on the size of the shard. Thread-safe.
 */
record Ledger(Target target, String name) {
    private static final int BUCKETS_PER_RANGE = 64;

    /** Together they stay below 10,000 buckets, which is the limit of Elasticsearch 7.0. */
    private static final int RANGES_PER_REQUEST = 128;

    private static final int MAX_HITS = 10_000;

    /** The part of the ledger for one shard. The uuid is that of the index in Diagon. */
    record Shard(String uuid, int number) {
        String entryId(Document document) {
            return UUID.nameUUIDFromBytes((this + document.id()).getBytes(StandardCharsets.UTF_8))
                    .toString();
        }

        @Override
        public String toString() {
            return uuid + "/" + number + "/";
        }
    }

    static Ledger of(Target target, String cluster) {
        return new Ledger(target, ".migration-" + cluster.toLowerCase(Locale.ROOT));
    }

    /** Creates the index if it is missing, and returns its uuid. */
    String open() {
        if (!new Installer(target.diagon()).exists(Kind.INDEX, name)) {
            String definition = """
                    {"settings": {"index.hidden": true, "index.auto_expand_replicas": "0-1",
                      "index.refresh_interval": "-1"},
                     "mappings": {"dynamic": false,
                      "properties": {"shard": {"type": "keyword"}, "seq": {"type": "long"}}}}""";
            target.diagon().call("PUT", Kind.INDEX.path(name), definition.getBytes(StandardCharsets.UTF_8));
        }
        return target.diagon()
                .get(Kind.INDEX.path(name) + "/_settings")
                .path(name)
                .at("/settings/index/uuid")
                .asString();
    }

    void delete() {
        new Installer(target.diagon()).deleteIndex(name, "");
    }

    private LiveIndex reader() {
        return new LiveIndex(target.diagon(), name, MAX_HITS, true, false);
    }

    /** All other reads see only the entries before the last refresh. */
    void refresh() {
        reader().refresh();
    }

    BulkWriter writer() {
        return new BulkWriter(target, name);
    }

    /** The entry replaces that of an older version. */
    Document entry(Shard shard, Document document) {
        byte[] source = Response.JSON.writeValueAsBytes(Map.of(
                "shard",
                shard.toString(),
                "seq",
                document.seqNo(),
                "id",
                document.id(),
                "routing",
                document.routing()));
        return new Document(name, shard.entryId(document), "", -1, -1, source);
    }

    /** The number of entries of an index. */
    long count(String uuid) {
        Object query = Map.of("prefix", Map.of("shard", uuid + "/"));
        return reader().search(0, Map.of("size", 0, "track_total_hits", true, "query", query))
                .total();
    }

    /** Returns those of the documents that have no entry. */
    List<Document> findUnknown(Shard shard, List<Document> documents) {
        Map<String, Document> unknown = new HashMap<>();
        documents.forEach(document -> unknown.put(shard.entryId(document), document));
        Object query = Map.of("ids", Map.of("values", unknown.keySet()));
        reader().search(0, Map.of("size", unknown.size(), "_source", false, "query", query))
                .hits()
                .forEach(entry -> unknown.remove(entry.id()));
        return List.copyOf(unknown.values());
    }

    /**
     * Finds the documents of the ledger that have lost their sequence number in the old shard. They are deleted, or
     * were updated a moment ago.
     *
     * @param last the ledger has all documents of the old shard up to this number
     * @param sink gets the documents in batches, without sources
     */
    void findVanished(Shard shard, LiveIndex old, long last, Consumer<List<Document>> sink) {
        long width = BUCKETS_PER_RANGE;
        while (width <= last) {
            width *= BUCKETS_PER_RANGE;
        }
        new Search(shard, old, last, sink).narrow(List.of(0L), width);
    }

    private final class Search {
        private final Shard shard;
        private final LiveIndex old;
        private final long last;
        private final Consumer<List<Document>> sink;

        Search(Shard shard, LiveIndex old, long last, Consumer<List<Document>> sink) {
            this.shard = shard;
            this.old = old;
            this.last = last;
            this.sink = sink;
        }

        /** Searches the ranges [start, start + width). */
        void narrow(List<Long> starts, long width) {
            for (List<Long> some : starts.stream()
                    .gather(Gatherers.windowFixed(RANGES_PER_REQUEST))
                    .toList()) {
                if (width == 1) {
                    sink.accept(entries(some));
                    continue;
                }
                long interval = width / BUCKETS_PER_RANGE;
                Map<Long, Long> present =
                        histogram(old, shard.number, "_seq_no", ranges("_seq_no", some, width), interval);
                Map<Long, Long> known = histogram(reader(), 0, "seq", ofShard(ranges("seq", some, width)), interval);
                known.entrySet().removeIf(bucket -> bucket.getValue() <= present.getOrDefault(bucket.getKey(), 0L));
                narrow(List.copyOf(known.keySet()), interval);
            }
        }

        private Object ranges(String field, List<Long> starts, long width) {
            return Map.of(
                    "bool",
                    Map.of(
                            "should",
                            starts.stream()
                                    .map(start -> Map.of(
                                            "range",
                                            Map.of(
                                                    field,
                                                    Map.of("gte", start, "lte", Math.min(last, start + width - 1)))))
                                    .toList()));
        }

        private Object ofShard(Object query) {
            return Map.of("bool", Map.of("filter", List.of(Map.of("term", Map.of("shard", shard.toString())), query)));
        }

        private List<Document> entries(List<Long> numbers) {
            Object query = ofShard(Map.of("terms", Map.of("seq", numbers)));
            return reader().search(0, Map.of("size", MAX_HITS, "query", query)).hits().stream()
                    .map(hit -> Response.JSON.readTree(hit.source()))
                    .map(entry -> new Document(
                            old.name(),
                            entry.path("id").asString(),
                            entry.path("routing").asString(),
                            -1,
                            -1,
                            new byte[0]))
                    .toList();
        }
    }

    private static Map<Long, Long> histogram(LiveIndex index, int shard, String field, Object query, long interval) {
        Object histogram = Map.of("histogram", Map.of("field", field, "interval", interval, "min_doc_count", 1));
        Map<Long, Long> counts = new TreeMap<>();
        index.search(
                        shard,
                        Map.of(
                                "size",
                                0,
                                "track_total_hits",
                                false,
                                "query",
                                query,
                                "aggs",
                                Map.of("numbers", histogram)))
                .summary()
                .at("/aggregations/numbers/buckets")
                .forEach(bucket -> counts.put(
                        (long) bucket.path("key").asDouble(),
                        bucket.path("doc_count").asLong()));
        return counts;
    }
}
