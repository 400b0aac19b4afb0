package io.diagon.coordinator.core.search;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.protocol.remote.RemoteRequest;
import java.lang.ref.Reference;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The documents that the queries of a search over several clusters name. As in OpenSearch, the calling cluster reads
 * those of {@code terms}, {@code geo_shape} and {@code percolate}, and each cluster its own for {@code more_like_this}.
 *
 * @param sent gets the key of a lookup and the way to read it here, and returns its sources
 */
record SentLookups(IndexedDocuments own, BiFunction<String, Supplier<List<ByteString>>, List<ByteString>> sent)
        implements IndexedDocuments {
    /** Finds the lookups by parsing the search without mappings, and adds their documents to the request. */
    static void addTo(RemoteRequest.Builder request, SearchSource search, IndexedDocuments local, ClusterState state) {
        Set<String> wanted = new HashSet<>();
        SentLookups recorder = new SentLookups(local, (key, read) -> {
            if (wanted.add(key)) {
                request.putLookups(
                        key,
                        RemoteRequest.Lookup.newBuilder()
                                .addAllSources(read.get())
                                .build());
            }
            return request.getLookupsOrThrow(key).getSourcesList();
        });
        long now = request.getNowMillis();
        try {
            search.writeTo(
                    SearchBodyParser.defaults(now),
                    new QueryContext(
                            new FieldCatalog(List::of), now, true, state, (_, _) -> new float[] {1}, recorder));
        } catch (SearchException failure) {
            // Only the clusters with the mappings can judge the other errors.
            if (wanted.size() > request.getLookupsCount()) {
                throw failure;
            }
        }
    }

    static SentLookups of(RemoteRequest request, IndexedDocuments own) {
        return new SentLookups(own, (key, _) -> {
            if (!request.containsLookups(key)) {
                throw SearchException.invalid(
                        "a lookup must stand before the queries that need a remote mapping [" + key + "]");
            }
            return request.getLookupsOrThrow(key).getSourcesList();
        });
    }

    private static String key(String kind, Reference document) {
        return String.join("\n", kind, document.index(), document.id(), document.routing());
    }

    @Override
    public @Nullable ByteString read(Reference document) {
        List<ByteString> found = sent.apply(
                key("source", document),
                () -> Stream.ofNullable(own.read(document)).toList());
        return found.isEmpty() ? null : found.getFirst();
    }

    @Override
    public ByteString readStoredFields(Reference document) {
        return sent.apply(key("stored", document), () -> List.of(own.readStoredFields(document)))
                .getFirst();
    }

    @Override
    public List<ByteString> search(String indices, Json query) {
        return sent.apply(indices + query.toBytes().toStringUtf8(), () -> own.search(indices, query));
    }

    @Override
    public Stored readStored(Reference document) {
        return own.readStored(document);
    }

    @Override
    public List<String> searchedIndices() {
        return own.searchedIndices();
    }
}
