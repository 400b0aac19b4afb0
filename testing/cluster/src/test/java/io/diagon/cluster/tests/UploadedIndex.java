package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** An index of one shard that becomes idle soon after each write, if its cluster has a bucket. */
record UploadedIndex(RestClient rest, String name) {
    /** The configuration of a cluster with the default repository {@code remote-store}. */
    static final String BUCKET = "--diagon.remote-store.type=fs --diagon.remote-store.settings.location=bucket";

    UploadedIndex create(String locality) {
        rest.put("/" + name, """
                {"settings": {"number_of_shards": 1, "remote_store.idle_after": "500ms",
                 "store.data_locality": "%s"}}""".formatted(locality));
        return this;
    }

    /** Each call maps a new field. */
    UploadedIndex write(int from, int to) {
        rest.bulk(
                "/" + name + "/_bulk?refresh=true",
                IntStream.range(from, to)
                        .mapToObj(id -> "{\"index\": {\"_id\": \"%d\"}}\n{\"from%d\": \"word\"}\n".formatted(id, from))
                        .collect(Collectors.joining()));
        return this;
    }

    void awaitIdle() {
        Poll.until(
                name + " is idle",
                () -> rest.text("GET", "/_cluster/state/routing_table/" + name, "")
                        .contains("\"idle\":true"));
    }

    /** Waits for the primary, and then reads each document by a search of its field. */
    void expect(int documents) {
        Poll.until(
                name + " has a primary",
                () -> rest.text("GET", "/_cat/shards/" + name + "?h=prirep,state", "")
                        .contains("p STARTED"));
        rest.post("/" + name + "/_cache/clear?file=true", "");
        assertThat(rest.get("/" + name + "/_search?q=word&size=1000")
                        .at("/hits/hits")
                        .size())
                .as(name)
                .isEqualTo(documents);
    }
}
