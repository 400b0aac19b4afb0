package io.diagon.migration.source;

import io.diagon.client.Document;
import io.diagon.client.RemoteCluster;
import io.diagon.client.RemoteFailure;
import io.diagon.client.Response;
import io.diagon.client.SearchPage;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.migration.metadata.OldIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * Reads an index of a running cluster by ranges of sequence numbers. Unlike a scroll, such a read has no state in the
 * server: it can be repeated, and can go on after a restart. It is no point in time: a document that changes meanwhile
 * leaves its range. Thread-safe.
 *
 * @param prefersPrimary whether replicas may lag behind a refresh. Elasticsearch 7 does not know this preference
 * @param hasSearchPipeline whether the index has a default pipeline, which could change the hits
 */
public record LiveIndex(
        RemoteCluster cluster, String name, int resultWindow, boolean prefersPrimary, boolean hasSearchPipeline) {
    private static final int FIRST_PAGE = 100;
    private static final int MAX_PAGE = 5000;
    private static final long PAGE_BYTES = 4 << 20;

    /** Takes its options from the index settings. It prefers primaries if the index uses segment replication. */
    public static LiveIndex of(RemoteCluster cluster, OldIndex index) {
        return new LiveIndex(
                cluster,
                index.name(),
                index.resultWindow(),
                index.setting("index.replication.type").equals("SEGMENT"),
                !index.setting("index.search.default_pipeline").isEmpty());
    }

    private String path(String endpoint) {
        return "/" + RemoteCluster.escape(name) + "/" + endpoint;
    }

    /** Blocks and retries until no shard fails. Throws {@link MigrationFailure} if the retries end first. */
    public void refresh() {
        Predicate<JsonNode> isWhole = shards -> shards.path("failed").asInt() == 0;
        JsonNode last = cluster.retries()
                .until(() -> cluster.call("POST", path("_refresh"), null).path("_shards"), isWhole);
        if (!isWhole.test(last)) {
            throw new MigrationFailure("[" + cluster + "] cannot refresh [" + name + "]: "
                    + Response.reason(last.at("/failures/0/reason")));
        }
    }

    /** The exact number of searchable documents, without nested ones. It does not refresh. */
    public long count() {
        return search(prefersPrimary ? "_primary" : "_local", Map.of("size", 0, "track_total_hits", true))
                .total();
    }

    /** Searches one shard, without the request cache and search pipelines. A partial result fails. */
    public SearchPage search(int shard, Map<String, ?> body) {
        return search("_shards:" + shard + (prefersPrimary ? "|_primary" : ""), body);
    }

    private SearchPage search(String preference, Map<String, ?> body) {
        return SearchPage.of(cluster.send(
                "POST",
                // Elasticsearch 7 would skip a frozen index, even if the request names it.
                path("_search?ignore_throttled=false&allow_partial_search_results=false&request_cache=false")
                        + "&preference="
                        + RemoteCluster.escape(preference)
                        + (hasSearchPipeline ? "&search_pipeline=_none" : ""),
                body));
    }

    /**
     * Reads the documents with a sequence number in (after, last], in their order. Each search covers a range of about
     * one page, so the work does not grow with the rest of the shard.
     */
    public void read(int shard, long after, long last, boolean withSource, Consumer<Document> sink) {
        int maxSize = Math.min(MAX_PAGE, resultWindow);
        int size = Math.min(FIRST_PAGE, maxSize);
        long width = size;
        for (long position = after; position < last; ) {
            long end = position + Math.min(width, last - position);
            List<Document> hits;
            try {
                hits = page(shard, position, end, size, withSource);
            } catch (RemoteFailure failure) {
                if (failure.status() != RemoteFailure.TOO_LARGE || end == position + 1) {
                    throw failure;
                }
                width = Math.max(1, Math.min(size, end - position) / 4);
                continue;
            }
            if (hits.size() == size) {
                // After a shrink, documents share sequence numbers. So the page may lack some with the last number.
                long cut = hits.getLast().seqNo();
                hits = hits.stream().filter(hit -> hit.seqNo() < cut).toList();
                end = cut - 1;
                if (hits.isEmpty() && size == maxSize) {
                    throw new MigrationFailure("index.max_result_window of [" + name + "] is too small");
                }
            }
            hits.forEach(sink);
            long bytes = hits.stream().mapToLong(hit -> hit.source().length).sum();
            size = Math.clamp(
                    hits.isEmpty() ? 2L * size : PAGE_BYTES * hits.size() / (bytes + 1), Math.min(2, maxSize), maxSize);
            width = Math.max(1, (long) (0.9 * size * Math.max(1, end - position) / Math.max(1, hits.size())));
            position = end;
        }
    }

    private List<Document> page(int shard, long after, long last, int size, boolean withSource) {
        return search(
                        shard,
                        Map.of(
                                "query",
                                Map.of("range", Map.of("_seq_no", Map.of("gt", after, "lte", last))),
                                "sort",
                                "_seq_no",
                                "size",
                                size,
                                "_source",
                                withSource,
                                "version",
                                true,
                                "seq_no_primary_term",
                                true,
                                "track_total_hits",
                                false))
                .hits();
    }

    /** Returns those of the documents that the index does not have now, by real-time gets. */
    public List<Document> findAbsent(List<Document> documents) {
        if (documents.isEmpty()) {
            return documents;
        }
        List<Map<String, String>> gets = documents.stream()
                .map(each -> each.routing().isEmpty()
                        ? Map.of("_id", each.id())
                        : Map.of("_id", each.id(), "routing", each.routing()))
                .toList();
        JsonNode answers = cluster.call(
                        "POST",
                        path("_mget?_source=false" + (prefersPrimary ? "&preference=_primary" : "")),
                        Map.of("docs", gets))
                .path("docs");
        List<Document> absent = new ArrayList<>();
        for (int i = 0; i < documents.size(); i++) {
            if (!answers.path(i).has("found")) {
                throw new MigrationFailure("[" + cluster + "] cannot get a document of [" + name + "]: "
                        + Response.reason(answers.path(i).path("error")));
            }
            if (!answers.path(i).path("found").asBoolean()) {
                absent.add(documents.get(i));
            }
        }
        return absent;
    }
}
