package io.diagon.error;

import java.util.Locale;

/**
 * The category of an error. The number is used between nodes and in the C ABI, so it must never change its meaning. The
 * type is OpenSearch's {@code error.type}, and the status is the HTTP status of the response.
 */
public enum ErrorCode {
    INTERNAL(1, "exception", 500, false),
    ILLEGAL_ARGUMENT(2, "illegal_argument_exception", 400, false),
    PARSING(3, "parsing_exception", 400, false),
    MAPPER_PARSING(4, "mapper_parsing_exception", 400, false),
    STRICT_DYNAMIC_MAPPING(5, "strict_dynamic_mapping_exception", 400, false),
    VERSION_CONFLICT(6, "version_conflict_engine_exception", 409, false),
    INDEX_NOT_FOUND(7, "index_not_found_exception", 404, false),
    RESOURCE_ALREADY_EXISTS(8, "resource_already_exists_exception", 400, false),
    INVALID_INDEX_NAME(9, "invalid_index_name_exception", 400, false),
    DOCUMENT_MISSING(10, "document_missing_exception", 404, false),
    QUERY_SHARD(11, "query_shard_exception", 400, false),
    TOO_MANY_CLAUSES(12, "too_many_clauses", 400, false),
    CIRCUIT_BREAKING(13, "circuit_breaking_exception", 429, true),
    REJECTED_EXECUTION(14, "rejected_execution_exception", 429, true),
    TOO_MANY_BUCKETS(15, "too_many_buckets_exception", 503, false),
    SEARCH_CONTEXT_MISSING(16, "search_context_missing_exception", 404, false),
    TASK_CANCELLED(17, "task_cancelled_exception", 400, false),
    CORRUPT_INDEX(18, "corrupt_index_exception", 500, false),
    IO(19, "i_o_exception", 500, false),
    /**
     * The node does not have the shard, or has another copy of it than the caller expected. The caller must refresh the
     * routing and retry.
     */
    SHARD_NOT_FOUND(20, "shard_not_found_exception", 404, true),
    UNAVAILABLE_SHARDS(21, "unavailable_shards_exception", 503, true),
    NO_SHARD_AVAILABLE(22, "no_shard_available_action_exception", 503, true),
    NODE_NOT_CONNECTED(23, "node_not_connected_exception", 503, true),
    RECEIVE_TIMEOUT(24, "receive_timeout_transport_exception", 503, true),
    MASTER_NOT_DISCOVERED(25, "cluster_manager_not_discovered_exception", 503, true),
    NOT_MASTER(26, "not_cluster_manager_exception", 503, true),
    PROCESS_CLUSTER_EVENT_TIMEOUT(27, "process_cluster_event_timeout_exception", 503, true),
    SEARCH_PHASE_EXECUTION(28, "search_phase_execution_exception", 503, false),
    ACTION_REQUEST_VALIDATION(29, "action_request_validation_exception", 400, false),
    INDEX_CLOSED(30, "index_closed_exception", 400, false),
    CLUSTER_BLOCK(31, "cluster_block_exception", 403, false),
    ALIASES_NOT_FOUND(32, "aliases_not_found_exception", 404, false),
    NOT_X_CONTENT(33, "not_x_content_exception", 400, false),
    CONTENT_TOO_LONG(34, "content_too_long_exception", 413, false),
    UNSUPPORTED_OPERATION(35, "unsupported_operation_exception", 400, false),
    ILLEGAL_STATE(36, "illegal_state_exception", 500, false),
    AGGREGATION_EXECUTION(37, "aggregation_execution_exception", 400, false),
    NUMBER_FORMAT(38, "number_format_exception", 400, false),
    JSON_PARSE(39, "json_parse_exception", 400, false),
    ROUTING_MISSING(40, "routing_missing_exception", 400, false),
    STALE_PRIMARY(41, "illegal_index_shard_state_exception", 503, true),
    RESOURCE_NOT_FOUND(42, "resource_not_found_exception", 404, false),
    SETTINGS(43, "settings_exception", 400, false),
    CIRCUIT_OPEN(44, "node_disconnected_exception", 503, true),
    /** The disk of the node is full: writes are rejected, existing data is not affected. */
    DISK_FULL(45, "cluster_block_exception", 429, false),
    INDEX_TEMPLATE_MISSING(46, "index_template_missing_exception", 404, false),
    INVALID_INDEX_TEMPLATE(47, "invalid_index_template_exception", 400, false),
    DOCUMENT_SOURCE_MISSING(48, "document_source_missing_exception", 400, false),
    INPUT_COERCION(49, "input_coercion_exception", 400, false),
    PARSE(51, "parse_exception", 400, false),
    FAIL_PROCESSOR(52, "fail_processor_exception", 500, false),
    SCRIPT(53, "script_exception", 400, false),
    /** The engine met a script on a thread that runs none. A data node then repeats the search on a script thread. */
    SCRIPT_HOST_REQUIRED(54, "script_exception", 400, false),
    UNAUTHENTICATED(55, "security_exception", 401, false),
    FORBIDDEN(56, "security_exception", 403, false),
    TOO_MANY_LOGINS(57, "security_exception", 429, false),
    /** {@code search.allow_expensive_queries} forbids the query. */
    EXPENSIVE_QUERY(73, "exception", 400, false),
    X_CONTENT_PARSE(50, "x_content_parse_exception", 400, false),
    /** The request has crashed data nodes before. Its status 400 keeps clients from retrying it. */
    REQUEST_BLOCKED(60, "request_blocked_exception", 400, false),
    /** A repository can not be read or written, or one of its blobs is damaged. */
    REPOSITORY(61, "repository_exception", 500, false),
    INVALID_REPOSITORY(62, "repository_exception", 400, false),
    REPOSITORY_MISSING(63, "repository_missing_exception", 404, false),
    REPOSITORY_VERIFICATION(64, "repository_verification_exception", 400, false),
    SNAPSHOT_MISSING(65, "snapshot_missing_exception", 404, false),
    INVALID_SNAPSHOT_NAME(66, "invalid_snapshot_name_exception", 400, false),
    SNAPSHOT_IN_PROGRESS(67, "snapshot_in_progress_exception", 400, false),
    SNAPSHOT_RESTORE(68, "snapshot_restore_exception", 400, false),
    SNAPSHOT(69, "snapshot_exception", 409, false),
    /** The state of an index does not allow the request. */
    ILLEGAL_INDEX_STATE(70, "illegal_state_exception", 400, false),
    /** A change would exceed a limit of the cluster state. */
    VALIDATION(71, "validation_exception", 400, false),
    /** The engine needs Lucene's analysis on an event loop. A data node then repeats the task in a thread pool. */
    WORKER_THREAD_REQUIRED(72, "illegal_state_exception", 500, false),
    /** The view of a replica is too old for the read. The coordinator asks another copy. */
    REPLICA_BEHIND(74, "illegal_index_shard_state_exception", 503, true),
    /**
     * A file, a record or the cluster is of another version. Nothing is damaged, so nothing may be marked or deleted.
     */
    UNSUPPORTED_FORMAT(75, "unsupported_format_exception", 400, false),
    /** A directory server can not check a login. */
    LOGIN_UNAVAILABLE(76, "security_exception", 503, true),
    /** A {@code _cat} table would exceed its cluster setting. */
    RESPONSE_LIMIT(77, "response_limit_breached_exception", 429, false),
    /** A shard has timed out in a search that allows no partial results. Only coordinators use it. */
    QUERY_PHASE_EXECUTION(78, "query_phase_execution_exception", 500, false),
    /** No address of a remote cluster answers. */
    CONNECT_TRANSPORT(79, "connect_transport_exception", 500, true),
    NO_SUCH_REMOTE_CLUSTER(80, "no_such_remote_cluster_exception", 404, false),
    /** A worker has ended during the request, which was not to blame. A write may have been applied. */
    WORKER_UNAVAILABLE(81, "node_closed_exception", 503, false),
    /** Work has used up its CPU time in a worker. The input may be valid, so no search skips it. */
    CPU_LIMIT(82, "illegal_argument_exception", 400, false),
    /** The retained log lacks changes that follow a cursor, or the index has lost changes before it. */
    CURSOR_EXPIRED(83, "cursor_expired_exception", 410, false);

    private static final ErrorCode[] BY_NUMBER = new ErrorCode[128];

    static {
        for (ErrorCode code : values()) {
            BY_NUMBER[code.number] = code;
        }
    }

    private final int number;
    private final String type;
    private final int status;
    private final boolean retryable;

    ErrorCode(int number, String type, int status, boolean retryable) {
        this.number = number;
        this.type = type;
        this.status = status;
        this.retryable = retryable;
    }

    /** The code with this number; {@link #INTERNAL} if this version does not know it. */
    public static ErrorCode of(int number) {
        if (number < 0 || number >= BY_NUMBER.length || BY_NUMBER[number] == null) {
            return INTERNAL;
        }
        return BY_NUMBER[number];
    }

    /** The stable id between nodes and in the C ABI. It is not the ordinal. */
    public int number() {
        return number;
    }

    /** The {@code error.type} of a response, such as {@code illegal_argument_exception}. */
    public String type() {
        return type;
    }

    /** The HTTP status of a response with this error. */
    public int status() {
        return status;
    }

    /** Whether the request may succeed on another copy, or later. */
    public boolean retryable() {
        return retryable;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
