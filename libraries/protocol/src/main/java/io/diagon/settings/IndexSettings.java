package io.diagon.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The index settings that Diagon acts on. The rest of those of OpenSearch are {@link OtherSettings}. Unknown settings
 * are rejected.
 *
 * <p>{@code index.analysis.*} is not included: it has its own protobuf messages.
 */
public final class IndexSettings {
    static final int MAX_SHARDS = 1024;
    static final int MAX_REPLICAS = 100;

    public static final Setting<Integer> SHARDS =
            Setting.fixed("index.number_of_shards", "1", ValueType.integer(1, MAX_SHARDS));
    /**
     * The number of routing shards. Each shard has an equal number of them. The hash of its routing value assigns a
     * document to one.
     */
    public static final Setting<Integer> ROUTING_SHARDS =
            Setting.fixed("index.number_of_routing_shards", "1", ValueType.integer(1));

    public static final Setting<Integer> REPLICAS =
            Setting.dynamic("index.number_of_replicas", "1", ValueType.integer(0, MAX_REPLICAS));
    public static final Setting<ReplicaBounds> AUTO_EXPAND_REPLICAS =
            Setting.dynamic("index.auto_expand_replicas", "false", ReplicaBounds::parse);

    public static final Setting<Integer> SEARCH_REPLICAS =
            Setting.dynamic("index.number_of_search_replicas", "0", ValueType.integer(0, MAX_REPLICAS));
    public static final Setting<ReplicaBounds> AUTO_EXPAND_SEARCH_REPLICAS =
            Setting.dynamic("index.auto_expand_search_replicas", "false", ReplicaBounds::parse);

    /** The repository that primaries upload their segments to; empty: none. It can be set once. */
    public static final Setting<String> REPOSITORY =
            Setting.dynamic("index.remote_store.repository", "", ValueType.text());

    public static final Setting<Duration> UPLOAD_INTERVAL =
            Setting.dynamic("index.remote_store.upload_interval", "5m", ValueType.duration("1s"));
    /** The time without writes after which an uploaded shard becomes idle; -1: never. */
    public static final Setting<Duration> IDLE_AFTER =
            Setting.dynamic("index.remote_store.idle_after", "10m", ValueType.duration("-1"));
    /** Whether copies keep all uploaded segments on their disks, or only the pages in use. */
    public static final Setting<String> DATA_LOCALITY =
            Setting.dynamic("index.store.data_locality", "FULL", ValueType.choice("full", "partial"));

    /** Index patterns do not match a hidden index unless the request expands to hidden indices. */
    public static final Setting<Boolean> HIDDEN = Setting.dynamic("index.hidden", "false", ValueType.bool());

    /** Indices with a higher priority are allocated first. */
    public static final Setting<Integer> PRIORITY = Setting.dynamic("index.priority", "1", ValueType.integer(0));

    /** Negative: no periodic refresh. */
    public static final Setting<Duration> REFRESH_INTERVAL =
            Setting.dynamic("index.refresh_interval", "1s", ValueType.duration("-1"));

    public static final Setting<Duration> GC_DELETES =
            Setting.dynamic("index.gc_deletes", "60s", ValueType.duration("-1"));

    public static final Setting<Integer> MAX_REFRESH_LISTENERS =
            Setting.dynamic("index.max_refresh_listeners", "1000", ValueType.integer(0));
    public static final Setting<Boolean> REQUESTS_CACHE =
            Setting.dynamic("index.requests.cache.enable", "true", ValueType.bool());

    public static final Setting<String> TRANSLOG_DURABILITY =
            Setting.dynamic("index.translog.durability", "request", ValueType.choice("request", "async"));
    public static final Setting<Duration> TRANSLOG_SYNC_INTERVAL =
            Setting.dynamic("index.translog.sync_interval", "5s", ValueType.duration("100ms"));
    public static final Setting<Long> TRANSLOG_FLUSH_THRESHOLD =
            Setting.dynamic("index.translog.flush_threshold_size", "512mb", ValueType.size("56b"));

    public static final Setting<Long> MAX_MERGED_SEGMENT =
            Setting.dynamic("index.merge.policy.max_merged_segment", "5gb", ValueType.size("0"));
    public static final Setting<Boolean> MERGE_THROTTLE =
            Setting.fixed("index.merge.scheduler.auto_throttle", "true", ValueType.bool());
    /** These two limits have no effect: a shard runs one merge, and a much smaller one beside it. */
    public static final Setting<Integer> MAX_MERGES =
            Setting.dynamic("index.merge.scheduler.max_merge_count", "1", ValueType.integer(1));

    public static final Setting<Integer> MAX_MERGE_THREADS =
            Setting.dynamic("index.merge.scheduler.max_thread_count", "1", ValueType.integer(1));
    /** The alias that the rollover action of a policy rolls over. */
    public static final Setting<String> ROLLOVER_ALIAS =
            Setting.dynamic("index.plugins.index_state_management.rollover_alias", "", ValueType.text());

    public static final Setting<Boolean> ROLLOVER_SKIP =
            Setting.dynamic("index.plugins.index_state_management.rollover_skip", "false", ValueType.bool());
    public static final Setting<Boolean> REORDER = Setting.fixed("index.reorder", "false", ValueType.bool());
    public static final Setting<String> CODEC = Setting.fixed(
            "index.codec",
            "default",
            ValueType.choice("default", "lz4", "best_compression", "zlib", "zstd", "zstd_no_dict"));

    /** Of the codecs zstd and zstd_no_dict. */
    public static final Setting<Integer> COMPRESSION_LEVEL =
            Setting.fixed("index.codec.compression_level", "3", ValueType.integer(1, 6));

    /** The fields of queries that name none. */
    public static final Setting<List<String>> DEFAULT_FIELDS =
            Setting.dynamic("index.query.default_field", "*", ValueType.list());

    public static final Setting<Boolean> IGNORE_MALFORMED =
            Setting.fixed("index.mapping.ignore_malformed", "false", ValueType.bool());

    /** OpenSearch reports this default, but coerces numbers unless the setting is there. */
    public static final Setting<Boolean> COERCE = Setting.fixed("index.mapping.coerce", "false", ValueType.bool());

    /** The number of shards over which the documents of one routing value are spread. */
    public static final Setting<Integer> ROUTING_PARTITION_SIZE =
            Setting.fixed("index.routing_partition_size", "1", ValueType.integer(1));

    /** Documents get generated ids, and can not be changed or deleted. */
    public static final Setting<Boolean> APPEND_ONLY =
            Setting.fixed("index.append_only.enabled", "false", ValueType.bool());

    public static final Setting<Boolean> DERIVED_FIELDS =
            Setting.dynamic("index.query.derived_field.enabled", "true", ValueType.bool());

    /** The bytes of a document in the slow log. */
    public static final Setting<Integer> SLOW_LOG_SOURCE = Setting.dynamic(
            "index.indexing.slowlog.source",
            "1000",
            (text, setting) -> text.equals("true")
                    ? Integer.MAX_VALUE
                    : text.equals("false") ? 0 : ValueType.integer(0).parse(text, setting));

    public static final Setting<Integer> MAX_ADJACENCY_FILTERS =
            Setting.dynamic("index.max_adjacency_matrix_filters", "100", ValueType.integer(2, 1024));

    /** Of nested queries within each other. */
    public static final Setting<Integer> MAX_NESTED_DEPTH =
            Setting.dynamic("index.query.max_nested_depth", "20", ValueType.integer(1));

    public static final Setting<String> SORT_FIELD = Setting.fixed("index.sort.field", "", ValueType.text());
    public static final Setting<String> SORT_ORDER = Setting.fixed("index.sort.order", "", ValueType.text());
    public static final Setting<String> SORT_MISSING = Setting.fixed("index.sort.missing", "", ValueType.text());
    public static final Setting<String> SORT_MODE = Setting.fixed("index.sort.mode", "", ValueType.text());

    public static final Setting<Integer> MAX_RESULT_WINDOW =
            Setting.dynamic("index.max_result_window", "10000", ValueType.integer(1));
    /** The limit of {@code from + size} of inner hits and top_hits aggregations. */
    public static final Setting<Integer> MAX_INNER_RESULT_WINDOW =
            Setting.dynamic("index.max_inner_result_window", "100", ValueType.integer(1));

    public static final Setting<Integer> MAX_RESCORE_WINDOW =
            Setting.dynamic("index.max_rescore_window", "10000", ValueType.integer(1));
    public static final Setting<Integer> MAX_SLICES =
            Setting.dynamic("index.max_slices_per_scroll", "1024", ValueType.integer(1));
    public static final Setting<Integer> MAX_DOCVALUE_FIELDS =
            Setting.dynamic("index.max_docvalue_fields_search", "100", ValueType.integer(0));
    public static final Setting<Integer> MAX_TERMS =
            Setting.dynamic("index.max_terms_count", "65536", ValueType.integer(1));
    public static final Setting<Integer> MAX_REGEX_LENGTH =
            Setting.dynamic("index.max_regex_length", "1000", ValueType.integer(1));
    /** Has no effect: every {@code knn_vector} field can be searched. */
    public static final Setting<Boolean> KNN = Setting.fixed("index.knn", "false", ValueType.bool());
    /** How many candidates a {@code knn} query takes from the graphs, unless the query or the field says it. */
    public static final Setting<Integer> KNN_EF_SEARCH =
            Setting.dynamic("index.knn.algo_param.ef_search", "100", ValueType.integer(2));

    public static final Setting<Integer> MAX_ANALYZED_OFFSET =
            Setting.dynamic("index.highlight.max_analyzed_offset", "1000000", ValueType.integer(1));
    public static final Setting<Integer> MAX_NGRAM_DIFF =
            Setting.dynamic("index.max_ngram_diff", "1", ValueType.integer(0));
    public static final Setting<Integer> MAX_SHINGLE_DIFF =
            Setting.dynamic("index.max_shingle_diff", "3", ValueType.integer(0));
    public static final Setting<Integer> MAX_TOKEN_COUNT =
            Setting.dynamic("index.analyze.max_token_count", "10000", ValueType.integer(1));
    public static final Setting<Integer> TOTAL_FIELDS_LIMIT =
            Setting.dynamic("index.mapping.total_fields.limit", "1000", ValueType.integer(0));
    public static final Setting<Integer> DEPTH_LIMIT =
            Setting.dynamic("index.mapping.depth.limit", "20", ValueType.integer(1, 1000));
    public static final Setting<Integer> NESTED_FIELDS_LIMIT =
            Setting.dynamic("index.mapping.nested_fields.limit", "50", ValueType.integer(0));
    public static final Setting<Integer> NESTED_OBJECTS_LIMIT =
            Setting.dynamic("index.mapping.nested_objects.limit", "10000", ValueType.integer(0));
    public static final Setting<Integer> FIELD_NAME_LIMIT =
            Setting.dynamic("index.mapping.field_name_length.limit", "50000", ValueType.integer(1, 50_000));

    public static final Setting<Boolean> UNMAPPED_PERCOLATOR_FIELDS_AS_TEXT =
            Setting.fixed("index.percolator.map_unmapped_fields_as_text", "false", ValueType.bool());
    public static final Setting<Boolean> LENIENT_QUERY_STRINGS =
            Setting.dynamic("index.query_string.lenient", "false", ValueType.bool());

    /** Deleted documents are always kept for replicas, so only true is accepted. */
    public static final Setting<String> SOFT_DELETES =
            Setting.fixed("index.soft_deletes.enabled", "true", ValueType.choice("true"));

    public static final Setting<Integer> MAX_SCRIPT_FIELDS =
            Setting.dynamic("index.max_script_fields", "32", ValueType.integer(0));

    /** Stands for no pipeline, in requests and in settings. */
    public static final String NO_PIPELINE = "_none";
    /** The ingest pipeline of documents whose request names none. */
    public static final Setting<String> DEFAULT_PIPELINE =
            Setting.dynamic("index.default_pipeline", NO_PIPELINE, ValueType.text());
    /** The search pipeline of searches that name none. */
    public static final Setting<String> DEFAULT_SEARCH_PIPELINE =
            Setting.dynamic("index.search.default_pipeline", NO_PIPELINE, ValueType.text());
    /** The ingest pipeline that runs after all others. */
    public static final Setting<String> FINAL_PIPELINE =
            Setting.dynamic("index.final_pipeline", NO_PIPELINE, ValueType.text());

    public static final Setting<Integer> MAX_RETRIES =
            Setting.dynamic("index.allocation.max_retries", "5", ValueType.integer(0));
    public static final Setting<Duration> NODE_LEFT_DELAY =
            Setting.dynamic("index.unassigned.node_left.delayed_timeout", "1m", ValueType.duration("0"));
    public static final Setting<String> ALLOCATION_ENABLE =
            Setting.dynamic("index.routing.allocation.enable", "all", ClusterSettings.ALLOCATION_ENABLE.type());
    public static final Setting<String> REBALANCE_ENABLE =
            Setting.dynamic("index.routing.rebalance.enable", "all", ClusterSettings.REBALANCE_ENABLE.type());
    public static final Setting<Integer> SHARDS_PER_NODE =
            Setting.dynamic("index.routing.allocation.total_shards_per_node", "-1", ValueType.integer(-1));

    public static final Setting<Integer> WAIT_FOR_ACTIVE_SHARDS =
            Setting.dynamic("index.write.wait_for_active_shards", "1", (text, setting) -> ActiveShardCount.parse(text));
    public static final Setting<Integer> MIN_IN_SYNC =
            Setting.dynamic("index.write.min_in_sync", "1", ValueType.integer(1, MAX_REPLICAS + 1));

    public static final Setting<Boolean> READ_ONLY_BLOCK = block("read_only");
    public static final Setting<Boolean> READ_BLOCK = block("read");
    public static final Setting<Boolean> WRITE_BLOCK = block("write");
    public static final Setting<Boolean> METADATA_BLOCK = block("metadata");
    /** The master sets it while a disk with a copy of the index is above the flood stage watermark. */
    public static final Setting<Boolean> READ_ONLY_ALLOW_DELETE_BLOCK = block("read_only_allow_delete");

    private static final SettingCatalogue CATALOGUE = new SettingCatalogue(
            withSlowLogs(
                    SHARDS,
                    ROUTING_SHARDS,
                    REPLICAS,
                    AUTO_EXPAND_REPLICAS,
                    SEARCH_REPLICAS,
                    AUTO_EXPAND_SEARCH_REPLICAS,
                    REPOSITORY,
                    UPLOAD_INTERVAL,
                    IDLE_AFTER,
                    DATA_LOCALITY,
                    HIDDEN,
                    PRIORITY,
                    REFRESH_INTERVAL,
                    GC_DELETES,
                    MAX_REFRESH_LISTENERS,
                    REQUESTS_CACHE,
                    TRANSLOG_DURABILITY,
                    TRANSLOG_SYNC_INTERVAL,
                    TRANSLOG_FLUSH_THRESHOLD,
                    MAX_MERGED_SEGMENT,
                    MERGE_THROTTLE,
                    MAX_MERGES,
                    MAX_MERGE_THREADS,
                    ROLLOVER_ALIAS,
                    ROLLOVER_SKIP,
                    REORDER,
                    CODEC,
                    COMPRESSION_LEVEL,
                    DEFAULT_FIELDS,
                    IGNORE_MALFORMED,
                    COERCE,
                    ROUTING_PARTITION_SIZE,
                    APPEND_ONLY,
                    DERIVED_FIELDS,
                    SLOW_LOG_SOURCE,
                    MAX_ADJACENCY_FILTERS,
                    MAX_NESTED_DEPTH,
                    SORT_FIELD,
                    SORT_ORDER,
                    SORT_MISSING,
                    SORT_MODE,
                    MAX_RESULT_WINDOW,
                    MAX_INNER_RESULT_WINDOW,
                    MAX_RESCORE_WINDOW,
                    MAX_SLICES,
                    MAX_DOCVALUE_FIELDS,
                    MAX_TERMS,
                    MAX_REGEX_LENGTH,
                    KNN,
                    KNN_EF_SEARCH,
                    MAX_ANALYZED_OFFSET,
                    MAX_NGRAM_DIFF,
                    MAX_SHINGLE_DIFF,
                    MAX_TOKEN_COUNT,
                    TOTAL_FIELDS_LIMIT,
                    DEPTH_LIMIT,
                    NESTED_FIELDS_LIMIT,
                    NESTED_OBJECTS_LIMIT,
                    FIELD_NAME_LIMIT,
                    UNMAPPED_PERCOLATOR_FIELDS_AS_TEXT,
                    LENIENT_QUERY_STRINGS,
                    SOFT_DELETES,
                    MAX_SCRIPT_FIELDS,
                    DEFAULT_PIPELINE,
                    FINAL_PIPELINE,
                    DEFAULT_SEARCH_PIPELINE,
                    MAX_RETRIES,
                    NODE_LEFT_DELAY,
                    ALLOCATION_ENABLE,
                    REBALANCE_ENABLE,
                    SHARDS_PER_NODE,
                    WAIT_FOR_ACTIVE_SHARDS,
                    MIN_IN_SYNC,
                    READ_ONLY_BLOCK,
                    READ_BLOCK,
                    WRITE_BLOCK,
                    METADATA_BLOCK,
                    READ_ONLY_ALLOW_DELETE_BLOCK),
            "index-settings.tsv",
            groups());

    /** The cluster assigns them. A definition that was read from an index has them, and a new index ignores them. */
    public static final Set<String> PRIVATE = Set.of(
            "index.uuid",
            "index.version.created",
            "index.version.upgraded",
            "index.creation_date",
            "index.provided_name");

    private IndexSettings() {}

    private static List<Setting<?>> withSlowLogs(Setting<?>... settings) {
        List<Setting<?>> all = new ArrayList<>(List.of(settings));
        List.of(SlowLogThresholds.QUERY, SlowLogThresholds.FETCH, SlowLogThresholds.INDEX)
                .forEach(all::addAll);
        return all;
    }

    private static Map<Pattern, Function<String, Setting<?>>> groups() {
        Map<Pattern, Function<String, Setting<?>>> groups =
                new HashMap<>(SettingCatalogue.nodeFilters("index.routing.allocation."));
        groups.put(
                Pattern.compile(Pattern.quote(SimilaritySettings.PREFIX) + "[^.]+\\..+"),
                name -> Setting.fixed(name, "", ValueType.text()));
        return groups;
    }

    private static Setting<Boolean> block(String name) {
        return Setting.dynamic("index.blocks." + name, "false", ValueType.bool());
    }

    public static SettingCatalogue catalogue() {
        return CATALOGUE;
    }
}
