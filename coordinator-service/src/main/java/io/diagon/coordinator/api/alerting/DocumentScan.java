package io.diagon.coordinator.api.alerting;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.search.NewDocuments;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.jobs.IndexPosition;
import io.diagon.protocol.jobs.ScanProgress;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the new documents that the queries of a monitor match. It searches with the permissions of the monitor's user,
 * so it needs no percolator. One thread uses it, once.
 */
final class DocumentScan implements AutoCloseable {
    private static final int PAGE_SIZE = 1000;
    private static final int PAGE_SIZE_WITH_SOURCES = 100;

    /** A run ends after so many bytes of findings. With their alerts, they fit into the state of a monitor. */
    private static final int MAX_BYTES = 512 << 10;

    private static final int FINDING_BYTES = 500;
    private static final SearchOptions LENIENT = NewDocuments.OPTIONS.withIndices(IndexParameters.AVAILABLE);

    private final Searches searches;
    private final DocumentInput input;
    private final Caller caller;
    private final SearchOptions options;
    private final NewDocuments documents;

    /**
     * @param queries the numbers of those that match
     * @param source empty unless the scan reads sources
     */
    record Finding(IndexMetadata index, String id, long seqNo, BitSet queries, ByteString source) {
        /** The same for each scan that finds this version of the document, also after a split. */
        String key() {
            return index.getName() + '/' + index.getCreationMillis() + '/' + seqNo + '/' + id;
        }
    }

    record Result(List<Finding> findings, ScanProgress progress) {}

    /**
     * @param known the positions of the last scan
     * @param mayBeMissing whether an index of the input may be missing or closed
     */
    DocumentScan(
            Searches searches, DocumentInput input, Caller caller, List<IndexPosition> known, boolean mayBeMissing) {
        this.searches = searches;
        this.input = input;
        this.caller = caller;
        this.options = mayBeMissing ? LENIENT : NewDocuments.OPTIONS;
        this.documents =
                searches.newDocuments(searches.prepare(caller, input.indices(), SearchSource.DEFAULTS, options), known);
    }

    /** Parses each query. Fails with status 400 and its place if one is malformed. */
    static void check(Searches searches, DocumentInput input, Caller caller) {
        Monitor.each("queries", input.queries(), query -> {
            Json body = query.toSearch(0).under("query");
            return searches.prepare(
                            caller,
                            input.indices(),
                            (search, context) -> SearchBodyParser.parse(body, search, context),
                            LENIENT)
                    .targets()
                    .size();
        });
    }

    /** The progress of a monitor that begins now, or so many operations of each shard earlier. */
    ScanProgress start(int lookBack) {
        return ScanProgress.newBuilder()
                .addAllPositions(NewDocuments.Positions.of(
                                documents.indices(),
                                (index, shard) ->
                                        Math.max(0, documents.present().in(index, shard) - lookBack))
                        .byName()
                        .values())
                .build();
    }

    /**
     * @param editMillis when the monitor was last stored
     * @param state an index that is closed or forbidden for a while keeps its position as long as it exists
     */
    Result scan(ScanProgress before, long editMillis, boolean readsSources, ClusterState state) {
        NewDocuments.Positions known = NewDocuments.Positions.of(before.getPositionsList());
        NewDocuments.Positions from = documents.resume(known, editMillis);
        Map<String, IndexPosition> after = new HashMap<>(
                Maps.filterKeys(known.byName(), name -> state.indices().containsKey(name)));
        List<Finding> findings = new ArrayList<>();
        long bytes = 0;
        boolean isBehind = documents.hasRetired();
        for (IndexMetadata index : documents.indices()) {
            long end = bytes < MAX_BYTES ? Long.MAX_VALUE : 0;
            if (end > 0 && from.isBefore(documents.present(), index)) {
                Map<String, Finding> found = new HashMap<>();
                for (int first = 0; first < input.queries().size(); first += DocumentInput.BATCH_SIZE) {
                    int last = Math.min(input.queries().size(), first + DocumentInput.BATCH_SIZE);
                    end = Math.min(end, search(index, from, first, last, readsSources, found));
                }
                long previous = -1;
                for (Finding each : found.values().stream()
                        .sorted(Comparator.comparingLong(Finding::seqNo))
                        .toList()) {
                    if (each.seqNo >= end || (bytes >= MAX_BYTES && each.seqNo > previous)) {
                        end = Math.min(end, each.seqNo);
                        break;
                    }
                    findings.add(each);
                    bytes += bytesOf(each);
                    previous = each.seqNo;
                }
            }
            long limit = end;
            NewDocuments.Positions reached = NewDocuments.Positions.of(
                    List.of(index),
                    (_, shard) -> Math.max(
                            from.in(index, shard),
                            Math.min(limit, documents.present().in(index, shard))));
            after.putAll(reached.byName());
            isBehind |= reached.isBefore(documents.present(), index);
        }
        return new Result(
                findings,
                ScanProgress.newBuilder()
                        .addAllPositions(after.values())
                        .setIsBehind(isBehind)
                        .build());
    }

    private long bytesOf(Finding finding) {
        return FINDING_BYTES
                + 2L * finding.id.length()
                + finding.source.size()
                + finding.queries.stream()
                        .mapToLong(number ->
                                input.queries().get(number).json().toBytes().size())
                        .sum();
    }

    /** Adds the first matches of a range of queries. Returns the sequence number below which it has found them all. */
    private long search(
            IndexMetadata index,
            NewDocuments.Positions from,
            int first,
            int last,
            boolean readsSources,
            Map<String, Finding> found) {
        // With more hits than shards, a page has all documents with its first sequence number.
        int size = Math.max(
                index.getNumberOfShards() + 1,
                Math.min(
                        readsSources ? PAGE_SIZE_WITH_SOURCES : PAGE_SIZE,
                        IndexSettings.MAX_RESULT_WINDOW.in(index.getSettingsMap())));
        Json body = input.anyOf(first, last)
                .under("query")
                .with("sort", Json.of("_seq_no"))
                .with("size", Json.of(size))
                .with("seq_no_primary_term", Json.of(true))
                .with("track_total_hits", Json.of(false))
                .with("_source", Json.of(readsSources));
        List<SearchHits.SearchHit> hits;
        try {
            SearchRequest request = searches.prepare(
                    caller,
                    input.indices(),
                    (search, context) -> SearchBodyParser.parse(body, search, context),
                    options);
            hits = documents
                    .searchBetween(request, List.of(index), from, documents.present())
                    .hits()
                    .hits();
        } catch (SearchPhaseException | SearchException thrown) {
            SearchException failure = thrown instanceof SearchPhaseException ofShards
                    ? ofShards.ofFirstShard()
                    : (SearchException) thrown;
            if (last - first == 1 || failure.code().retryable()) {
                throw failure;
            }
            int middle = (first + last) / 2; // the queries may have too many clauses together
            return Math.min(
                    search(index, from, first, middle, readsSources, found),
                    search(index, from, middle, last, readsSources, found));
        }
        long seqNo = 0;
        for (SearchHits.SearchHit hit : hits) {
            FetchedDocument document = hit.document();
            seqNo = document.getSeqNo();
            Finding finding = new Finding(index, document.getId(), seqNo, new BitSet(), document.getSource());
            BitSet queries = found.computeIfAbsent(finding.key(), _ -> finding).queries;
            document.getMatchedQueriesList().stream()
                    .map(Ints::tryParse) // the filter of an alias may have a name too
                    .filter(number -> number != null && number >= first && number < last)
                    .forEach(queries::set);
        }
        return hits.size() < size ? Long.MAX_VALUE : seqNo;
    }

    @Override
    public void close() {
        documents.close();
    }
}
