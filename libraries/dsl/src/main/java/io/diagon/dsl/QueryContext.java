package io.diagon.dsl;

import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.settings.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * State that the parsers of one request share: the fields of the searched indices, the time, and the depth of the
 * current query.
 */
public final class QueryContext {
    /** A nested query takes two nested messages, and a protobuf reader accepts a hundred. */
    private static final int MAX_DEPTH = 40;

    private final FieldCatalog fields;
    private final long nowMillis;
    private final boolean lenientQueryStrings;
    private final InnerHitsDefinitions innerHits = new InnerHitsDefinitions();
    private final List<String> aggregationTypes = new ArrayList<>();
    private final ClusterState state;
    private final VectorContext vectors;

    private final Map<String, String> settings;
    private IndexedDocuments documents;
    private int depth;
    private long expandedBytes;

    public QueryContext(FieldCatalog fields, long nowMillis) {
        this(fields, nowMillis, false);
    }

    /**
     * @param lenientQueryStrings whether query strings ignore values that do not fit the type of a field, unless they
     *     say otherwise
     */
    public QueryContext(FieldCatalog fields, long nowMillis, boolean lenientQueryStrings) {
        this(fields, nowMillis, lenientQueryStrings, ClusterState.UNKNOWN, VectorContext.NONE, document -> {
            throw SearchException.invalid(
                    "the query can not refer to a document here [" + document.index() + "/" + document.id() + "]");
        });
    }

    /**
     * @param state has the stored scripts; unknown if the query is stored itself, and its scripts are looked up when it
     *     runs
     */
    public QueryContext(
            FieldCatalog fields,
            long nowMillis,
            boolean lenientQueryStrings,
            ClusterState state,
            VectorContext vectors,
            IndexedDocuments documents) {

        this.vectors = vectors;
        this.state = state;
        this.settings = state.settings();
        this.fields = fields;
        this.nowMillis = nowMillis;
        this.lenientQueryStrings = lenientQueryStrings;
        this.documents = documents;
    }

    /** The type of each aggregation of the request. Their parser adds to this list. */
    public List<String> aggregationTypes() {
        return aggregationTypes;
    }

    /**
     * Counts bytes that a parser makes of a shorter text. A stored query has a limit, because the front also parses it
     * for work that cannot move to the worker.
     */
    public void expand(long bytes) {
        RequestScope.current().spend(bytes);
        expandedBytes += bytes;
        if (!state.known() && expandedBytes > MemoryAccount.DEFINITION_BYTES) {
            throw SearchException.invalid(
                    "the query expands to more bytes than [" + MemoryAccount.DEFINITION_BYTES + "]");
        }
    }

    /** The state with the stored scripts; {@link ClusterState#UNKNOWN} if they are looked up later. */
    public ClusterState state() {
        return state;
    }

    /** The value of a cluster setting; its default if the query is stored. */
    public <T> T setting(Setting<T> setting) {
        return setting.in(settings);
    }

    /** Parses a script. If the cluster state is known, a stored script must exist, and its version is pinned. */
    public Script script(Json json, Script.Context context) {
        return pinned(ScriptParser.script(json, context));
    }

    /** Parses a call of a WASM function. If the cluster state is known, the function must exist in it. */
    public Script udf(Json json, Script.Context context) {
        return pinned(ScriptParser.udf(json, context));
    }

    private Script pinned(Script script) {
        return state.known() ? Scripts.pinned(state, script) : script;
    }

    /** Reads the documents that queries refer to. It throws ILLEGAL_ARGUMENT if the context allows no lookup. */
    public IndexedDocuments documents() {
        return documents;
    }

    /** Runs a parser whose lookups read from other documents. */
    public <T> T withDocuments(IndexedDocuments others, Supplier<T> parser) {
        IndexedDocuments own = documents;
        documents = others;
        try {
            return parser.get();
        } finally {
            documents = own;
        }
    }

    /** {@link VectorContext#NONE} if the query may not use a model. */
    public VectorContext vectors() {
        return vectors;
    }

    /** Collects the {@code inner_hits} of all queries that are parsed with this context. */
    public InnerHitsDefinitions innerHits() {
        return innerHits;
    }

    /** Whether query strings by default ignore values that do not fit the type of a field. */
    public boolean lenientQueryStrings() {
        return lenientQueryStrings;
    }

    /** The fields of the searched indices, for type lookups and field name patterns. */
    public FieldCatalog fields() {
        return fields;
    }

    /** The value of {@code now} in epoch milliseconds. It is the same for the whole request. */
    public long nowMillis() {
        return nowMillis;
    }

    /** Called before a nested query is parsed. Throws if queries are nested too deeply. */
    public void enterQuery(Json query) {
        if (++depth > MAX_DEPTH) {
            throw query.invalid("The nested depth of the query exceeds the maximum nested depth for queries of ["
                    + MAX_DEPTH + "]");
        }
    }

    /** Whether the current query is within another one. */
    public boolean isWithinQuery() {
        return depth > 1;
    }

    /** Must follow each successful {@link #enterQuery}, also if the query fails to parse. */
    public void leaveQuery() {
        depth--;
    }
}
