package io.diagon.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The hits of a search, page by page. A server does not repeat a page whose response was lost. So the scroll counts its
 * hits, and fails at its end if some are missing. Not thread-safe.
 */
public final class Scroll implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final RemoteCluster cluster;
    private String keepAlive;
    private final long total;
    private String id;
    private List<Document> first;
    private long returned;

    /** @param path of the search, with or without parameters */
    public Scroll(RemoteCluster cluster, String path, Object body, Duration keepAlive) {
        this.cluster = cluster;
        this.keepAlive = keepAlive.toMillis() + "ms";
        SearchPage page = SearchPage.of(
                cluster.send("POST", path + (path.contains("?") ? "&" : "?") + "scroll=" + this.keepAlive, body));
        this.total = page.total();
        this.id = page.summary().path("_scroll_id").asString("");
        this.first = page.hits();
    }

    /** The number of hits on all pages, as the first response reports it. */
    public long total() {
        return total;
    }

    /** Applies from the next request on. */
    public void setKeepAlive(Duration next) {
        keepAlive = next.toMillis() + "ms";
    }

    /** Returns an empty list at the end. */
    public List<Document> next() {
        List<Document> hits = first;
        first = List.of();
        if (hits.isEmpty() && returned < total) {
            SearchPage page = SearchPage.of(
                    cluster.send("POST", "/_search/scroll", Map.of("scroll", keepAlive, "scroll_id", id)));
            id = page.summary().path("_scroll_id").asString(id);
            hits = page.hits();
            if (hits.isEmpty()) {
                throw new RemoteFailure(
                        RemoteFailure.NO_RESPONSE,
                        "[%s] a page of the scroll was lost: it has returned [%d] of [%d] hits"
                                .formatted(cluster, returned, total));
            }
        }
        returned += hits.size();
        return hits;
    }

    /** Also works after a cancellation. */
    @Override
    public void close() {
        try {
            new RemoteCluster(
                            cluster.http(),
                            cluster.url(),
                            cluster.headers(),
                            CLOSE_TIMEOUT,
                            Duration.ZERO,
                            RemoteCluster.Listener.NONE)
                    .send("DELETE", "/_search/scroll", Map.of("scroll_id", List.of(id)));
        } catch (RemoteFailure unreachable) {
            // The server ends the scroll after its keep-alive time.
        }
    }
}
