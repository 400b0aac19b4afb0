package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.shard.FieldBytes;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.text.HumanReadable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The columns of {@code _cat/shards}, in the order of OpenSearch. */
final class ShardColumns {
    /**
     * A copy of a shard, which is one row.
     *
     * @param stats null if its node did not answer or the copy has no node
     */
    record Copy(
            ClusterState state,
            IndexMetadata index,
            ShardRouting routing,
            @Nullable ShardStats stats) {
        private @Nullable Node node() {
            return state.node(routing.getNodeId());
        }

        private Cell ifUnassigned(LongFunction<Cell> cell) {
            long since = routing.getUnassignedMillis();
            return routing.getState() == ShardRouting.State.UNASSIGNED && since > 0 ? cell.apply(since) : Cell.EMPTY;
        }
    }

    /** @param statistic null if the column shows none */
    private record ShardColumn(
            Column column,
            Function<Copy, Cell> cell,
            @Nullable Function<ShardStats, Cell> statistic) {
        ShardColumn(Column column, Function<Copy, Cell> cell) {
            this(column, cell, null);
        }
    }

    private static final List<ShardColumn> ALL = List.of(
            new ShardColumn(Column.text("index", "i,idx", "name of the index"), copy -> Cell.of(copy.index.getName())),
            new ShardColumn(
                    Column.number("shard", "s,sh", "number of the shard"), copy -> Cell.of(copy.routing.getShard())),
            new ShardColumn(
                    Column.text("prirep", "p,pr,primaryOrReplica", "p: primary, r: replica"),
                    copy -> Cell.of(copy.routing.getPrimary() ? "p" : copy.routing.getSearchOnly() ? "s" : "r")),
            new ShardColumn(
                    Column.text("state", "st", "state of the copy"),
                    copy -> Cell.of(copy.routing.getState().name())),
            statistic(
                    Column.number("docs", "d,dc", "documents"),
                    stats -> Cell.of(stats.getEngine().getDocs())),
            statistic(
                    Column.number("store", "sto", "size of its files"),
                    stats -> Cell.bytes(StatsCollector.storeBytes(List.of(stats)))),
            node(Column.text("ip", "", "address of its node"), Node::getHost),
            node(Column.text("id", "", "id of its node").hidden(), Node::getId),
            new ShardColumn(Column.text("node", "n", "name of its node"), ShardColumns::nodeName),
            new ShardColumn(
                    Column.text("sync_id", "", "always empty: copies have no sync id")
                            .hidden(),
                    copy -> Cell.EMPTY),
            new ShardColumn(
                    Column.text("unassigned.reason", "ur", "why it became unassigned")
                            .hidden(),
                    copy -> Cell.of(copy.routing.getUnassignedReason())),
            new ShardColumn(
                    Column.text("unassigned.at", "ua", "when it became unassigned (UTC)")
                            .hidden(),
                    copy -> copy.ifUnassigned(since -> Cell.of(HumanReadable.time(since)))),
            new ShardColumn(
                    Column.text("unassigned.for", "uf", "for how long it has been unassigned")
                            .hidden(),
                    copy -> copy.ifUnassigned(since -> Cell.duration(System.currentTimeMillis() - since))),
            new ShardColumn(
                    Column.text("unassigned.details", "ud", "more about why it became unassigned")
                            .hidden(),
                    copy -> Cell.of(copy.routing.getUnassignedDetails())),
            new ShardColumn(
                    Column.text("recoverysource.type", "rs", "what a copy that is not started recovers from")
                            .hidden(),
                    ShardColumns::recoverySource),
            size(
                    "completion.size",
                    "cs,completionSize",
                    "files of completion fields",
                    stats -> sum(stats.getEngine().getCompletionList())),
            size(
                    "fielddata.memory_size",
                    "fm,fielddataMemory",
                    "memory of fielddata",
                    stats -> sum(stats.getEngine().getFielddataList())),
            zero("fielddata.evictions", "fe,fielddataEvictions", "fielddata that was evicted"),
            size(
                    "query_cache.memory_size",
                    "qcm,queryCacheMemory",
                    "memory of the query cache",
                    stats -> stats.getEngine().getQueryCache().getBytes()),
            count(
                    "query_cache.evictions",
                    "qce,queryCacheEvictions",
                    "entries that the query cache evicted",
                    stats -> stats.getEngine().getQueryCache().getEvictions()),
            count("flush.total", "ft,flushTotal", "flushes", ShardStats::getFlushTotal),
            time("flush.total_time", "ftt,flushTotalTime", "time of flushes", ShardStats::getFlushNanos),
            count("get.current", "gc,getCurrent", "gets that are running", ShardStats::getGetCurrent),
            time("get.time", "gti,getTime", "time of gets", ShardStats::getGetNanos),
            count("get.total", "gto,getTotal", "gets", ShardStats::getGetTotal),
            time(
                    "get.exists_time",
                    "geti,getExistsTime",
                    "time of gets that found a document",
                    stats -> stats.getGetNanos() - stats.getGetMissingNanos()),
            count(
                    "get.exists_total",
                    "geto,getExistsTotal",
                    "gets that found a document",
                    stats -> stats.getGetTotal() - stats.getGetMissing()),
            time(
                    "get.missing_time",
                    "gmti,getMissingTime",
                    "time of gets that found none",
                    ShardStats::getGetMissingNanos),
            count("get.missing_total", "gmto,getMissingTotal", "gets that found none", ShardStats::getGetMissing),
            count(
                    "indexing.delete_current",
                    "idc,indexingDeleteCurrent",
                    "deletions that are running",
                    ShardStats::getDeleteCurrent),
            time("indexing.delete_time", "idti,indexingDeleteTime", "time of deletions", ShardStats::getDeleteNanos),
            count("indexing.delete_total", "idto,indexingDeleteTotal", "deletions", ShardStats::getDeleteTotal),
            count(
                    "indexing.index_current",
                    "iic,indexingIndexCurrent",
                    "index operations that are running",
                    ShardStats::getIndexCurrent),
            time(
                    "indexing.index_time",
                    "iiti,indexingIndexTime",
                    "time of index operations",
                    ShardStats::getIndexNanos),
            count("indexing.index_total", "iito,indexingIndexTotal", "index operations", ShardStats::getIndexTotal),
            count(
                    "indexing.index_failed",
                    "iif,indexingIndexFailed",
                    "index operations that failed",
                    ShardStats::getIndexFailed),
            count(
                    "merges.current",
                    "mc,mergesCurrent",
                    "merges that are running",
                    stats -> Long.signum(stats.getEngine().getMergingDocs())),
            count(
                    "merges.current_docs",
                    "mcd,mergesCurrentDocs",
                    "documents of running merges",
                    stats -> stats.getEngine().getMergingDocs()),
            size(
                    "merges.current_size",
                    "mcs,mergesCurrentSize",
                    "size of running merges",
                    stats -> stats.getEngine().getMergingBytes()),
            count("merges.total", "mt,mergesTotal", "merges", ShardStats::getMergeTotal),
            count(
                    "merges.total_docs",
                    "mtd,mergesTotalDocs",
                    "documents that were merged",
                    stats -> stats.getEngine().getMergedDocs()),
            size(
                    "merges.total_size",
                    "mts,mergesTotalSize",
                    "size of what was merged",
                    stats -> stats.getEngine().getMergedBytes()),
            time("merges.total_time", "mtt,mergesTotalTime", "time of merges", ShardStats::getMergeNanos),
            count("refresh.total", "rto,refreshTotal", "refreshes", ShardStats::getRefreshTotal),
            time("refresh.time", "rti,refreshTime", "time of refreshes", ShardStats::getRefreshNanos),
            count("refresh.external_total", "reto", "the same as refresh.total", ShardStats::getRefreshTotal),
            time("refresh.external_time", "reti", "the same as refresh.time", ShardStats::getRefreshNanos),
            count(
                    "refresh.listeners",
                    "rli,refreshListeners",
                    "writes that wait for a refresh",
                    ShardStats::getRefreshListeners),
            count(
                    "search.fetch_current",
                    "sfc,searchFetchCurrent",
                    "fetches that are running",
                    ShardStats::getFetchCurrent),
            time("search.fetch_time", "sfti,searchFetchTime", "time of fetches", ShardStats::getFetchNanos),
            count("search.fetch_total", "sfto,searchFetchTotal", "fetches", ShardStats::getFetchTotal),
            count(
                    "search.open_contexts",
                    "so,searchOpenContexts",
                    "open scrolls and points in time",
                    stats -> stats.getScrollCurrent() + stats.getPointInTimeCurrent()),
            count(
                    "search.query_current",
                    "sqc,searchQueryCurrent",
                    "queries that are running",
                    ShardStats::getQueryCurrent),
            time("search.query_time", "sqti,searchQueryTime", "time of queries", ShardStats::getQueryNanos),
            count("search.query_total", "sqto,searchQueryTotal", "queries", ShardStats::getQueryTotal),
            zero("search.concurrent_query_current", "scqc", "always 0: one thread searches a shard"),
            zero("search.concurrent_query_time", "scqti", "always 0: one thread searches a shard"),
            zero("search.concurrent_query_total", "scqto", "always 0: one thread searches a shard"),
            zero("search.concurrent_avg_slice_count", "casc", "always 0: one thread searches a shard"),
            count("search.scroll_current", "scc,searchScrollCurrent", "open scrolls", ShardStats::getScrollCurrent),
            time(
                    "search.scroll_time",
                    "scti,searchScrollTime",
                    "time for which closed scrolls were open",
                    ShardStats::getScrollNanos),
            count("search.scroll_total", "scto,searchScrollTotal", "closed scrolls", ShardStats::getScrollTotal),
            count(
                    "search.point_in_time_current",
                    "spc,searchPointInTimeCurrent",
                    "open points in time",
                    ShardStats::getPointInTimeCurrent),
            time(
                    "search.point_in_time_time",
                    "spti,searchPointInTimeTime",
                    "time for which closed points in time were open",
                    ShardStats::getPointInTimeNanos),
            count(
                    "search.point_in_time_total",
                    "spto,searchPointInTimeTotal",
                    "closed points in time",
                    ShardStats::getPointInTimeTotal),
            zero("search.search_idle_reactivate_count_total", "ssirct", "always 0: shards refresh without searches"),
            count(
                    "segments.count",
                    "sc,segmentsCount",
                    "segments",
                    stats -> stats.getEngine().getSegments()),
            size(
                    "segments.memory",
                    "sm,segmentsMemory",
                    "memory of segments, without files",
                    stats -> stats.getEngine().getMemoryBytes()),
            size(
                    "segments.index_writer_memory",
                    "siwm,segmentsIndexWriterMemory",
                    "memory of documents that are not searchable yet",
                    stats -> stats.getEngine().getBufferBytes()),
            zero("segments.version_map_memory", "svmm,segmentsVersionMapMemory", "part of segments.memory"),
            zero("segments.fixed_bitset_memory", "sfbm,fixedBitsetMemory", "part of segments.memory"),
            count("seq_no.max", "sqm,maxSeqNo", "highest sequence number", ShardStats::getMaxSeqNo),
            count("seq_no.local_checkpoint", "sql,localCheckpoint", "local checkpoint", ShardStats::getLocalCheckpoint),
            count(
                    "seq_no.global_checkpoint",
                    "sqg,globalCheckpoint",
                    "global checkpoint",
                    ShardStats::getGlobalCheckpoint),
            zero("warmer.current", "wc,warmerCurrent", "always 0: there are no warmers"),
            zero("warmer.total", "wto,warmerTotal", "always 0: there are no warmers"),
            zero("warmer.total_time", "wtt,warmerTotalTime", "always 0: there are no warmers"),
            statistic(
                    Column.text("path.data", "pd,dataPath", "directory of its files")
                            .hidden(),
                    stats -> Cell.of(stats.getDataPath())),
            statistic(
                    Column.text("path.state", "ps,statsPath", "directory of its state")
                            .hidden(),
                    stats -> Cell.of(stats.getDataPath())),
            count(
                    "docs.deleted",
                    "dd,docsDeleted",
                    "deleted documents that segments still hold",
                    stats -> stats.getEngine().getDeletedDocs()));

    private ShardColumns() {}

    static CatTable table() {
        return new CatTable(ALL.stream().map(ShardColumn::column).toList());
    }

    static List<Cell> row(Copy copy) {
        return ALL.stream().map(column -> column.cell.apply(copy)).toList();
    }

    /** The columns whose sums {@code _cat/nodes} has, with the cell for the copies of a node. */
    static Map<Column, Function<List<ShardStats>, Cell>> sums() {
        Map<Column, Function<List<ShardStats>, Cell>> sums = new LinkedHashMap<>();
        for (ShardColumn column : ALL) {
            Function<ShardStats, Cell> cell = column.statistic;
            if (cell != null && !column.column.name().matches("(docs|store|seq_no|path|warmer).*")) {
                sums.put(
                        column.column,
                        copies -> copies.stream()
                                .map(cell)
                                .reduce(cell.apply(ShardStats.getDefaultInstance()), Cell::plus));
            }
        }
        return sums;
    }

    private static ShardColumn node(Column column, Function<Node, String> text) {
        return new ShardColumn(column, copy -> {
            Node node = copy.node();
            return node == null ? Cell.EMPTY : Cell.of(text.apply(node));
        });
    }

    private static ShardColumn statistic(Column column, Function<ShardStats, Cell> cell) {
        return new ShardColumn(
                column,
                copy -> {
                    ShardStats stats = copy.stats;
                    return stats == null ? Cell.EMPTY : cell.apply(stats);
                },
                cell);
    }

    private static ShardColumn count(
            String name, String aliases, String description, ToLongFunction<ShardStats> value) {
        return statistic(
                Column.number(name, aliases, description).hidden(), stats -> Cell.of(value.applyAsLong(stats)));
    }

    private static ShardColumn size(String name, String aliases, String description, ToLongFunction<ShardStats> value) {
        return statistic(
                Column.number(name, aliases, description).hidden(), stats -> Cell.bytes(value.applyAsLong(stats)));
    }

    private static ShardColumn time(String name, String aliases, String description, ToLongFunction<ShardStats> nanos) {
        return statistic(
                Column.number(name, aliases, description).hidden(),
                stats -> Cell.duration(TimeUnit.NANOSECONDS.toMillis(nanos.applyAsLong(stats))));
    }

    private static ShardColumn zero(String name, String aliases, String description) {
        return count(name, aliases, description, stats -> 0);
    }

    private static long sum(List<FieldBytes> fields) {
        return fields.stream().mapToLong(FieldBytes::getBytes).sum();
    }

    /** For a relocating copy, the target node follows. */
    private static Cell nodeName(Copy copy) {
        Node node = copy.node();
        if (node == null) {
            return Cell.EMPTY;
        }
        Node target = copy.routing.getState() == ShardRouting.State.RELOCATING
                ? copy.state.node(copy.routing.getRelocatingNodeId())
                : null;
        return Cell.of(
                target == null
                        ? node.getName()
                        : node.getName() + " -> " + target.getHost() + " " + target.getId() + " " + target.getName());
    }

    private static Cell recoverySource(Copy copy) {
        return switch (copy.routing.getState()) {
            case UNASSIGNED, INITIALIZING -> {
                if (!copy.routing.getPrimary()) {
                    yield Cell.of("PEER");
                }
                boolean isNew = ShardCopies.inSyncIds(copy.index, copy.routing.getShard())
                        .isEmpty();
                yield Cell.of(isNew ? "EMPTY_STORE" : "EXISTING_STORE");
            }
            default -> Cell.EMPTY;
        };
    }
}
