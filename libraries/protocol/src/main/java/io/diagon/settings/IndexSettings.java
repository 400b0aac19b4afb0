package io.diagon.settings;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The index settings that Diagon acts on. The rest of those of OpenSearch are {@link OtherSettings}. Unknown settings
 * are rejected.
 *
 * <p>{@code index.analysis.*} is not included: it has its own protobuf messages.
 */
public final class IndexSettings {
    static final int MAX_SHARDS = 1024;
    static final int MAX_REPLICAS = 100;

    private static final SettingCatalogue ALL = new SettingCatalogue("index-settings.tsv", groups());

    public static final Setting<Integer> SHARDS =
            ALL.fixed("index.number_of_shards", "1", ValueType.integer(1, MAX_SHARDS), "up to 1,024");
    public static final Setting<Integer> ROUTING_SHARDS = ALL.fixed(
            "index.number_of_routing_shards",
            "1",
            ValueType.integer(1),
            "a multiple of the number of shards. Documents are hashed to this many parts");
    public static final Setting<Integer> REPLICAS = ALL.dynamic(
            "index.number_of_replicas", "1", ValueType.integer(0, MAX_REPLICAS), "copies in addition to the primary");
    public static final Setting<ReplicaBounds> AUTO_EXPAND_REPLICAS = ALL.dynamic(
            "index.auto_expand_replicas",
            "false",
            ReplicaBounds::parse,
            "a range such as `0-2` or `0-all`: sets the number of replicas by the number of data nodes");
    public static final Setting<Integer> SEARCH_REPLICAS = ALL.dynamic(
            "index.number_of_search_replicas",
            "0",
            ValueType.integer(0, MAX_REPLICAS),
            "copies on [search nodes](../guides/object-storage.md#search-replicas)");
    public static final Setting<ReplicaBounds> AUTO_EXPAND_SEARCH_REPLICAS = ALL.dynamic(
            "index.auto_expand_search_replicas",
            "false",
            ReplicaBounds::parse,
            "a range such as `0-all`: sets that number by the number of search nodes");
    public static final Setting<String> REPOSITORY = ALL.dynamic(
            "index.remote_store.repository",
            "",
            ValueType.text(),
            "the [repository of the segments](../guides/object-storage.md); it can be set once");
    public static final Setting<Duration> UPLOAD_INTERVAL = ALL.dynamic(
            "index.remote_store.upload_interval",
            "5m",
            ValueType.duration("1s"),
            "the longest time until a change is uploaded");
    public static final Setting<Duration> IDLE_AFTER = ALL.dynamic(
            "index.remote_store.idle_after",
            "10m",
            ValueType.duration("-1"),
            "the time without writes until a shard needs no replica; `-1`: never");
    public static final Setting<String> DATA_LOCALITY = ALL.dynamic(
            "index.store.data_locality",
            "FULL",
            ValueType.choice("full", "partial"),
            "`partial`: uploaded segments leave the disk");
    public static final Setting<Boolean> HIDDEN = ALL.dynamic(
            "index.hidden",
            "false",
            ValueType.bool(),
            "wildcards skip the index unless `expand_wildcards` contains `hidden` or `all`");
    public static final Setting<Integer> PRIORITY = ALL.dynamic(
            "index.priority",
            "1",
            ValueType.integer(0),
            "among the indices of one owner, those with a higher value are allocated first");
    public static final Setting<Duration> REFRESH_INTERVAL =
            ALL.dynamic("index.refresh_interval", "1s", ValueType.duration("-1"), "`-1` turns periodic refreshes off");
    public static final Setting<Duration> GC_DELETES = ALL.dynamic(
            "index.gc_deletes",
            "60s",
            ValueType.duration("-1"),
            "how long the version of a deleted document counts for later writes");
    public static final Setting<Integer> MAX_REFRESH_LISTENERS = ALL.dynamic(
            "index.max_refresh_listeners",
            "1000",
            ValueType.integer(0),
            "writes per shard that may wait for a refresh; one more forces a refresh");
    public static final Setting<Boolean> QUERIES_CACHE = ALL.fixed(
            "index.queries.cache.enabled", "true", ValueType.bool(), "caches the matches of repeated filters");
    public static final Setting<Boolean> REQUESTS_CACHE = ALL.dynamic(
            "index.requests.cache.enable",
            "true",
            ValueType.bool(),
            "caches responses without hits until the next refresh");
    public static final Setting<String> TRANSLOG_DURABILITY = ALL.dynamic(
            "index.translog.durability",
            "request",
            ValueType.choice("request", "async"),
            "`async` acknowledges writes before they are on disk ([durability](durability.md))");
    public static final Setting<Duration> TRANSLOG_SYNC_INTERVAL = ALL.dynamic(
            "index.translog.sync_interval", "5s", ValueType.duration("100ms"), "time between syncs with `async`");
    public static final Setting<Long> TRANSLOG_FLUSH_THRESHOLD = ALL.dynamic(
            "index.translog.flush_threshold_size",
            "512mb",
            ValueType.size("56b"),
            "size of the translog without compression that triggers a flush");
    public static final Setting<Duration> HISTORY_RETENTION = ALL.dynamic(
            "index.history.retention",
            "0",
            ValueType.duration("0"),
            "how long each copy keeps its log for [`_changes`](../guides/changes.md); `0`: not at all");
    public static final Setting<Long> HISTORY_MAX_SIZE = ALL.dynamic(
            "index.history.max_size",
            "20gb",
            ValueType.size("1b"),
            "size of the retained log of a copy, above which its oldest changes go early");
    public static final Setting<Long> AUTO_SHARD_MAX_SIZE = ALL.dynamic(
            "index.auto_shard.max_size",
            "0",
            ValueType.size("0"),
            "shard size at which the index [splits itself](../guides/lifecycle.md#automatic-splits); `0`: never");
    public static final Setting<Long> MAX_MERGED_SEGMENT = ALL.dynamic(
            "index.merge.policy.max_merged_segment",
            "5gb",
            ValueType.size("0"),
            "no background merge makes a larger segment, and no force merge one above this size or 5gb, "
                    + "whichever is more. Less than 32mb counts as 32mb. No segment gets more than 64 million "
                    + "documents. An open shard applies a change when it is opened again");
    public static final Setting<Boolean> MERGE_THROTTLE = ALL.fixed(
            "index.merge.scheduler.auto_throttle",
            "true",
            ValueType.bool(),
            "background merges of 50 MiB or more write 20 MiB per second; less while they keep up, more "
                    + "while they do not");
    public static final Setting<Integer> MAX_MERGES = ALL.dynamic(
            "index.merge.scheduler.max_merge_count",
            "1",
            ValueType.integer(1),
            "has no effect: a shard runs one merge, and a much smaller one beside it");
    public static final Setting<Integer> MAX_MERGE_THREADS = ALL.dynamic(
            "index.merge.scheduler.max_thread_count",
            "1",
            ValueType.integer(1),
            "has no effect, like `max_merge_count`");
    public static final Setting<Boolean> REORDER = ALL.fixed(
            "index.reorder",
            "false",
            ValueType.bool(),
            "reorders documents during a force merge: see [document reordering](#document-reordering)");
    public static final Setting<String> CODEC = ALL.fixed(
            "index.codec",
            "default",
            ValueType.choice("default", "lucene_default", "lz4", "best_compression", "zlib", "zstd", "zstd_no_dict"),
            "`best_compression` or `zlib` compresses `_source` in larger blocks than `default` or `lz4`: "
                    + "a little smaller, and slower to fetch. `zstd` and `zstd_no_dict` use "
                    + "`index.codec.compression_level`");
    public static final Setting<Integer> COMPRESSION_LEVEL = ALL.fixed(
            "index.codec.compression_level", "3", ValueType.integer(1, 6), "of the codecs `zstd` and `zstd_no_dict`");
    public static final Setting<List<String>> DEFAULT_FIELDS = ALL.dynamic(
            "index.query.default_field",
            "*",
            ValueType.list(),
            "the fields of query strings and `multi_match` that name none");
    public static final Setting<Boolean> IGNORE_MALFORMED = ALL.fixed(
            "index.mapping.ignore_malformed", "false", ValueType.bool(), "the default of this parameter of fields");
    public static final Setting<Boolean> COERCE = ALL.fixed(
            "index.mapping.coerce",
            "false",
            ValueType.bool(),
            "the default of this parameter of fields. As in OpenSearch, it is true while it is not set");
    public static final Setting<Integer> ROUTING_PARTITION_SIZE = ALL.fixed(
            "index.routing_partition_size",
            "1",
            ValueType.integer(1),
            "spreads the documents of one routing value over this many shards");
    public static final Setting<Boolean> APPEND_ONLY = ALL.fixed(
            "index.append_only.enabled",
            "false",
            ValueType.bool(),
            "documents get generated ids, and can not be changed or deleted");
    public static final Setting<Boolean> DERIVED_FIELDS = ALL.dynamic(
            "index.query.derived_field.enabled",
            "true",
            ValueType.bool(),
            "whether searches have [derived fields](../guides/scripts.md#derived-fields)");
    public static final Setting<Integer> SLOW_LOG_SOURCE = ALL.dynamic(
            "index.indexing.slowlog.source",
            "1000",
            (text, setting) -> text.equals("true")
                    ? Integer.MAX_VALUE
                    : text.equals("false") ? 0 : ValueType.integer(0).parse(text, setting),
            "bytes of a document in the slow log");
    public static final Setting<Integer> MAX_ADJACENCY_FILTERS = ALL.dynamic(
            "index.max_adjacency_matrix_filters", "100", ValueType.integer(2, 1024), "filters per `adjacency_matrix`");
    public static final Setting<Integer> MAX_NESTED_DEPTH = ALL.dynamic(
            "index.query.max_nested_depth", "20", ValueType.integer(1), "`nested` queries within each other");
    public static final Setting<String> SORT_FIELD = ALL.fixed(
            "index.sort.field",
            "",
            ValueType.text(),
            "sorts the documents of each segment: see [index sorting](#index-sorting)");
    public static final Setting<String> SORT_ORDER =
            ALL.fixed("index.sort.order", "", ValueType.text(), "`asc` (default) or `desc`, for each field");
    public static final Setting<String> SORT_MISSING =
            ALL.fixed("index.sort.missing", "", ValueType.text(), "`_last` (default) or `_first`, for each field");
    public static final Setting<String> SORT_MODE = ALL.fixed(
            "index.sort.mode",
            "",
            ValueType.text(),
            "`min` or `max`, for each field; by default `max` only with `desc`");
    public static final Setting<Integer> MAX_RESULT_WINDOW =
            ALL.dynamic("index.max_result_window", "10000", ValueType.integer(1), "maximum of `from` + `size`");
    public static final Setting<Integer> MAX_INNER_RESULT_WINDOW = ALL.dynamic(
            "index.max_inner_result_window",
            "100",
            ValueType.integer(1),
            "maximum of `from` + `size` of `inner_hits` and `top_hits`");
    public static final Setting<Integer> MAX_RESCORE_WINDOW = ALL.dynamic(
            "index.max_rescore_window", "10000", ValueType.integer(1), "maximum of `window_size` in `rescore`");
    public static final Setting<Integer> MAX_SLICES = ALL.dynamic(
            "index.max_slices_per_scroll", "1024", ValueType.integer(1), "maximum of `slice.max` of a scroll");
    public static final Setting<Integer> MAX_POINT_IN_TIME_SLICES = ALL.dynamic(
            "index.max_slices_per_pit", "1024", ValueType.integer(1), "maximum of `slice.max` on a point in time");
    public static final Setting<Boolean> ALLOWS_UNMAPPED_FIELDS = ALL.fixed(
            "index.query.parse.allow_unmapped_fields",
            "true",
            ValueType.bool(),
            "whether queries, aggregations and, unlike in OpenSearch, `docvalue_fields` may name unmapped fields");
    public static final Setting<Boolean> IS_ROLLUP = ALL.fixed(
            "index.plugins.rollup_index",
            "false",
            ValueType.bool(),
            "whether the documents are the groups of a [rollup](../guides/transforms.md#rollups), which sets this");
    public static final Setting<Integer> MAX_DOCVALUE_FIELDS = ALL.dynamic(
            "index.max_docvalue_fields_search", "100", ValueType.integer(0), "`docvalue_fields` per search");
    public static final Setting<Integer> MAX_TERMS =
            ALL.dynamic("index.max_terms_count", "65536", ValueType.integer(1), "terms per `terms` query");
    public static final Setting<Integer> MAX_REGEX_LENGTH =
            ALL.dynamic("index.max_regex_length", "1000", ValueType.integer(1), "characters per regular expression");
    public static final Setting<Boolean> KNN = ALL.fixed(
            "index.knn", "false", ValueType.bool(), "has no effect: every `knn_vector` field can be searched");
    public static final Setting<Integer> KNN_EF_SEARCH = ALL.dynamic(
            "index.knn.algo_param.ef_search",
            "100",
            ValueType.integer(2),
            "candidates of a [`knn` query](../guides/vectors.md#the-knn-query); with several indices, the"
                    + " highest value counts");
    public static final Setting<Integer> MAX_ANALYZED_OFFSET = ALL.dynamic(
            "index.highlight.max_analyzed_offset",
            "1000000",
            ValueType.integer(1),
            "the characters of a text that a highlighter analyzes");
    public static final Setting<Integer> MAX_NGRAM_DIFF = ALL.dynamic(
            "index.max_ngram_diff",
            "1",
            ValueType.integer(0),
            "maximum difference between the largest and the smallest size of an `ngram`");
    public static final Setting<Integer> MAX_SHINGLE_DIFF = ALL.dynamic(
            "index.max_shingle_diff",
            "3",
            ValueType.integer(0),
            "maximum difference between the largest and the smallest size of a `shingle`");
    public static final Setting<Integer> MAX_TOKEN_COUNT = ALL.dynamic(
            "index.analyze.max_token_count", "10000", ValueType.integer(1), "tokens per `_analyze` response");
    public static final Setting<Integer> TOTAL_FIELDS_LIMIT =
            ALL.dynamic("index.mapping.total_fields.limit", "1000", ValueType.integer(0), "fields in the mapping");
    public static final Setting<Integer> DEPTH_LIMIT = ALL.dynamic(
            "index.mapping.depth.limit", "20", ValueType.integer(1, 1000), "levels of objects in the mapping");
    public static final Setting<Integer> NESTED_FIELDS_LIMIT = ALL.dynamic(
            "index.mapping.nested_fields.limit", "50", ValueType.integer(0), "`nested` fields in the mapping");
    public static final Setting<Integer> NESTED_OBJECTS_LIMIT = ALL.dynamic(
            "index.mapping.nested_objects.limit", "10000", ValueType.integer(0), "nested documents in one document");
    public static final Setting<Integer> FIELD_NAME_LIMIT = ALL.dynamic(
            "index.mapping.field_name_length.limit",
            "50000",
            ValueType.integer(1, 50_000),
            "the length of the name of a field");
    public static final Setting<Boolean> UNMAPPED_PERCOLATOR_FIELDS_AS_TEXT = ALL.fixed(
            "index.percolator.map_unmapped_fields_as_text",
            "false",
            ValueType.bool(),
            "queries in `percolator` fields may use fields that are not mapped; they are text");
    public static final Setting<Boolean> LENIENT_QUERY_STRINGS = ALL.dynamic(
            "index.query_string.lenient",
            "false",
            ValueType.bool(),
            "query strings ignore values that do not fit the type of a field, unless they have `lenient: false`");
    public static final Setting<String> SOFT_DELETES =
            ALL.fixed("index.soft_deletes.enabled", "true", ValueType.choice("true"), "only `true` is accepted");
    public static final Setting<Integer> MAX_SCRIPT_FIELDS =
            ALL.dynamic("index.max_script_fields", "32", ValueType.integer(0), "`script_fields` per search");

    /** Stands for no pipeline, in requests and in settings. */
    public static final String NO_PIPELINE = "_none";

    public static final Setting<String> DEFAULT_PIPELINE = ALL.dynamic(
            "index.default_pipeline",
            NO_PIPELINE,
            ValueType.text(),
            "the [ingest pipeline](../guides/ingest.md) of documents whose request names none");
    public static final Setting<String> DEFAULT_SEARCH_PIPELINE = ALL.dynamic(
            "index.search.default_pipeline",
            NO_PIPELINE,
            ValueType.text(),
            "the [search pipeline](../guides/scripts.md#search-pipelines) of searches that name none");
    public static final Setting<String> FINAL_PIPELINE = ALL.dynamic(
            "index.final_pipeline", NO_PIPELINE, ValueType.text(), "the ingest pipeline that runs after all others");
    public static final Setting<Integer> MAX_RETRIES = ALL.dynamic(
            "index.allocation.max_retries",
            "5",
            ValueType.integer(0),
            "failed attempts before allocation of a copy stops");
    public static final Setting<Duration> NODE_LEFT_DELAY = ALL.dynamic(
            "index.unassigned.node_left.delayed_timeout",
            "1m",
            ValueType.duration("0"),
            "how long the replicas of a lost node wait for its return");
    public static final Setting<String> ALLOCATION_ENABLE = ALL.dynamic(
            "index.routing.allocation.enable",
            "all",
            ClusterSettings.ALLOCATION_ENABLE.type(),
            "the copies that get a node: `all`, `primaries`, `new_primaries` or `none`");
    public static final Setting<String> REBALANCE_ENABLE = ALL.dynamic(
            "index.routing.rebalance.enable",
            "all",
            ClusterSettings.REBALANCE_ENABLE.type(),
            "the copies that move for balance: `all`, `primaries`, `replicas` or `none`");
    public static final Setting<Integer> SHARDS_PER_NODE = ALL.dynamic(
            "index.routing.allocation.total_shards_per_node",
            "-1",
            ValueType.integer(-1),
            "the copies that one node may hold; `-1`: no limit");
    public static final Setting<Integer> PRIMARIES_PER_NODE = ALL.dynamic(
            "index.routing.allocation.total_primary_shards_per_node",
            "-1",
            ValueType.integer(-1),
            "the primaries that one node may hold; `-1`: no limit");
    public static final Setting<Integer> WAIT_FOR_ACTIVE_SHARDS = ALL.dynamic(
            "index.write.wait_for_active_shards",
            "1",
            (text, setting) -> ActiveShardCount.parse(text),
            "started copies that a write waits for before it begins");
    public static final Setting<Integer> MIN_IN_SYNC = ALL.dynamic(
            "index.write.min_in_sync",
            "1",
            ValueType.integer(1, MAX_REPLICAS + 1),
            "writes fail when fewer copies are in sync");
    public static final Setting<Boolean> READ_ONLY_BLOCK = block("read_only", "refuses writes and changes of metadata");
    public static final Setting<Boolean> READ_BLOCK = block("read", "refuses reads of documents");
    public static final Setting<Boolean> WRITE_BLOCK = block("write", "refuses writes of documents");
    public static final Setting<Boolean> METADATA_BLOCK = block("metadata", "refuses reads and changes of metadata");
    public static final Setting<Boolean> READ_ONLY_ALLOW_DELETE_BLOCK = block(
            "read_only_allow_delete",
            "like `read_only`, but the index can be deleted. The flood stage watermark sets it");

    static {
        ALL.addAll(PolicySettings.OF_INDEX);
        Stream.of(SlowLogThresholds.QUERY, SlowLogThresholds.FETCH, SlowLogThresholds.INDEX)
                .flatMap(List::stream)
                .forEach(setting -> ALL.add(setting, "the data node logs a slower operation as a warning"));
    }

    /** The cluster assigns them. A definition that was read from an index has them, and a new index ignores them. */
    public static final Set<String> PRIVATE = Set.of(
            "index.uuid",
            "index.version.created",
            "index.version.upgraded",
            "index.creation_date",
            "index.provided_name");

    private IndexSettings() {}

    private static Map<Pattern, Function<String, Setting<?>>> groups() {
        Map<Pattern, Function<String, Setting<?>>> groups =
                new HashMap<>(SettingCatalogue.nodeFilters("index.routing.allocation."));
        groups.put(
                Pattern.compile(Pattern.quote(SimilaritySettings.PREFIX) + "[^.]+\\..+"),
                name -> Setting.fixed(name, "", ValueType.text()));
        return groups;
    }

    private static Setting<Boolean> block(String name, String description) {
        return ALL.dynamic("index.blocks." + name, "false", ValueType.bool(), description);
    }

    /** All accepted index settings, including the {@link OtherSettings}, but without {@code index.analysis.*}. */
    public static SettingCatalogue catalogue() {
        return ALL;
    }
}
