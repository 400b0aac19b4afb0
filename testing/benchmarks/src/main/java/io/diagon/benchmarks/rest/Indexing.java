package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.cluster.BulkLoad;
import io.diagon.benchmarks.corpus.SyntheticCorpus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;

/** Indexes the same documents into an index of both sides. The sides take turns after every slice of the documents. */
final class Indexing {
    private static final int BULK_DOCUMENTS = 1_000;
    private static final int SLICE_BULKS = 20;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Sides<SearchServer> servers;
    private final String index;
    private final List<String> slice = new ArrayList<>();
    private final StringBuilder bulk = new StringBuilder();
    private int inBulk;
    private int slices;
    private final double[] seconds = new double[2];

    Indexing(Sides<SearchServer> servers, String index) {
        this.servers = servers;
        this.index = index;
    }

    /**
     * @param seconds until all documents were acknowledged
     * @param cpuSeconds CPU time of all processes, including merges
     * @param mergeSeconds time of the force merge into one segment
     * @param megabytes size on disk
     */
    record Cost(double seconds, double cpuSeconds, double mergeSeconds, double megabytes) {}

    /**
     * @param properties the mappings
     * @param documents calls {@link #add} for each document
     */
    Sides<Cost> index(int shards, String properties, Consumer<Indexing> documents) throws IOException {
        Sides<Double> before = servers.map(server -> server.usage().cpuSeconds());
        for (SearchServer server : servers) {
            server.endpoint().send("PUT", "/" + index, definition(shards, properties));
            server.endpoint().send("GET", "/_cluster/health/" + index + "?wait_for_status=green&timeout=60s", "");
        }
        documents.accept(this);
        endBulk();
        sendSlice();
        Sides<Double> merges = servers.map(this::merge);
        Sides<Double> after = servers.map(server -> server.usage().cpuSeconds());
        Sides<Double> megabytes = servers.map(this::megabytes);
        return Sides.of(side ->
                new Cost(seconds[side], after.get(side) - before.get(side), merges.get(side), megabytes.get(side)));
    }

    Sides<Cost> index(int shards, SyntheticCorpus corpus) throws IOException {
        String properties = """
                {"title": {"type": "text"}, "body": {"type": "text"}, "few": {"type": "keyword"},
                 "some": {"type": "keyword"},
                 "many": {"type": "keyword"}, "time": {"type": "date"}, "value": {"type": "long"}}""";
        return index(
                shards,
                properties,
                indexing -> corpus.forEach(document -> indexing.add(document.id(), document.json())));
    }

    private static String definition(int shards, String properties) {
        return """
        {"settings": {"number_of_shards": %d, "number_of_replicas": 0, "refresh_interval": "1s"}, \
        "mappings": {"properties": %s}}""".formatted(shards, properties);
    }

    void add(String id, String json) {
        bulk.append("{\"index\":{\"_id\":\"").append(id).append("\"}}\n");
        bulk.append(json).append('\n');
        if (++inBulk == BULK_DOCUMENTS) {
            endBulk();
        }
    }

    private void endBulk() {
        if (inBulk > 0) {
            slice.add(bulk.toString());
            bulk.setLength(0);
            inBulk = 0;
        }
        if (slice.size() == SLICE_BULKS) {
            sendSlice();
        }
    }

    private void sendSlice() {
        for (int turn = 0; turn < 2; turn++) {
            int side = (slices + turn) % 2;
            long start = System.nanoTime();
            BulkLoad.send(servers.get(side).endpoint(), index, slice);
            seconds[side] += (System.nanoTime() - start) / 1e9;
        }
        slices++;
        slice.clear();
    }

    private double merge(SearchServer server) {
        long start = System.nanoTime();
        server.endpoint().send("POST", "/" + index + "/_forcemerge?max_num_segments=1", "");
        server.endpoint().send("POST", "/" + index + "/_flush", "");
        server.endpoint().send("POST", "/" + index + "/_refresh", "");
        return (System.nanoTime() - start) / 1e9;
    }

    /** The size of the index now. */
    Figure size() {
        return Figure.lessIsBetter(
                "MB on disk, index `" + index + "`", megabytes(servers.baseline()), megabytes(servers.diagon()));
    }

    private double megabytes(SearchServer server) {
        String stats = server.endpoint().send("GET", "/" + index + "/_stats/store", "");
        return JSON.readTree(stats).at("/_all/primaries/store/size_in_bytes").asLong() / 1e6;
    }
}
