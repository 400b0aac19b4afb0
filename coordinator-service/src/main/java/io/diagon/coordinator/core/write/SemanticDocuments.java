package io.diagon.coordinator.core.write;

import io.diagon.coordinator.core.embedding.Chunks;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.index.SemanticFields;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Adds the embeddings of semantic fields to the sources of one request. They go with the documents through the translog
 * and to the replicas, so no data node needs a model, and an acknowledged document has its embeddings. Used by one
 * thread.
 */
final class SemanticDocuments {
    /** The text of a field in one document. */
    private record Text(FieldMapping field, List<String> chunks) {
        String model() {
            return field.getSemantic().getModelId();
        }

        /**
         * Tells whether the embeddings in a document are those of this text, so that updates and copies of it keep
         * them.
         */
        String fingerprint() {
            String all = String.join("\0", model(), "" + field.getSemantic().getChunking(), String.join("\0", chunks));
            return UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)).toString();
        }
    }

    /** The heap of one value of an embedding in a source, with its copies. */
    private static final int VALUE_BYTES = 32;

    private final Embeddings embeddings;
    private final RequestBreaker breaker;
    private final RequestMemory added;
    /** The semantic fields by full name, for each index uuid. */
    private final Map<String, Map<String, FieldMapping>> fields = new HashMap<>();

    /** @param added accounts for the bytes that are added to the documents */
    SemanticDocuments(Embeddings embeddings, RequestBreaker breaker, RequestMemory added) {
        this.embeddings = embeddings;
        this.breaker = breaker;
        this.added = added;
    }

    /** Returns the items with their embeddings, in the same order. Those that fail get a response instead. */
    List<RoutedItem> embed(List<RoutedItem> items, BulkItemResponse[] responses) {
        if (items.stream().noneMatch(this::isNeeded)) {
            return items;
        }
        Map<Integer, Set<Text>> texts = new HashMap<>(); // by position
        List<RoutedItem> valid = each(items, responses, item -> {
            Set<Text> own = new LinkedHashSet<>();
            var _ = change(item, text -> {
                embeddings.require(text.model());
                if (own.add(text)) {
                    added.add(
                            (long) VALUE_BYTES * text.field.getVector().getDimension() * text.chunks.size(),
                            "<embeddings>");
                }
                return Json.EMPTY_OBJECT;
            });
            texts.put(item.position(), own);
            return item;
        });
        Map<String, Set<String>> chunks = new HashMap<>(); // by model
        texts.values().stream()
                .flatMap(Set::stream)
                .forEach(text -> chunks.computeIfAbsent(text.model(), _ -> new LinkedHashSet<>())
                        .addAll(text.chunks));
        Map<String, Function<String, float[]>> vectors = new HashMap<>();
        chunks.forEach((model, all) -> vectors.put(model, embed(model, List.copyOf(all))));
        return each(
                valid,
                responses,
                item -> change(item, text -> describe(text, Objects.requireNonNull(vectors.get(text.model())))));
    }

    /** If the model fails, the function throws. */
    private Function<String, float[]> embed(String model, List<String> chunks) {
        try {
            Map<String, float[]> byChunk = new HashMap<>();
            Iterator<float[]> vectors = embeddings.ofChunks(model, chunks).iterator();
            chunks.forEach(chunk -> byChunk.put(chunk, vectors.next()));
            return chunk -> Objects.requireNonNull(byChunk.get(chunk));
        } catch (SearchException failure) {
            return _ -> {
                throw failure;
            };
        }
    }

    private List<RoutedItem> each(
            List<RoutedItem> items, BulkItemResponse[] responses, UnaryOperator<RoutedItem> step) {
        List<RoutedItem> left = new ArrayList<>(items.size());
        for (RoutedItem item : items) {
            try {
                left.add(isNeeded(item) ? step.apply(item) : item);
            } catch (SearchException failure) {
                responses[item.position()] = item.failed(failure);
            }
        }
        return left;
    }

    private boolean isNeeded(RoutedItem item) {
        return !item.operation().getSource().isEmpty()
                && !fieldsOf(item.index()).isEmpty();
    }

    private Map<String, FieldMapping> fieldsOf(IndexMetadata index) {
        return fields.computeIfAbsent(index.getUuid(), _ -> {
            Map<String, FieldMapping> found = new HashMap<>();
            if (FieldTypes.occursIn(FieldType.SEMANTIC, index.getMapping().getPropertiesList())) {
                FieldCatalog.forEachField(index.getMapping(), found::put);
                found.values().removeIf(field -> !field.hasSemantic());
            }
            return found;
        });
    }

    /** Sets the object beside each text whose embeddings are missing or are those of another text. */
    private RoutedItem change(RoutedItem item, Function<Text, Json> objects) {
        RequestScope.current().requireWorker();
        try (RequestMemory memory = breaker.open()) {
            Json source = Json.parse(item.operation().getSource(), memory);
            for (Map.Entry<String, FieldMapping> field : fieldsOf(item.index()).entrySet()) {
                source = change(source, field.getKey(), field.getValue(), objects);
            }
            return item.withSource(source.toBytes());
        }
    }

    /** @param path of the field within the value; members may have dots in their names */
    private static Json change(Json value, String path, FieldMapping field, Function<Text, Json> objects) {
        if (value.isArray()) {
            return Json.array(value.elements().stream()
                    .map(element -> change(element, path, field, objects))
                    .toList());
        }
        if (!value.isObject()) {
            return value;
        }
        Json changed = value;
        for (Map.Entry<String, Json> member : value.members().entrySet()) {
            String name = member.getKey();
            if (path.startsWith(name + ".")) {
                changed = changed.with(
                        name, change(member.getValue(), path.substring(name.length() + 1), field, objects));
            }
        }
        List<Json> texts = value.find(path).map(found -> found.valuesAt("")).orElse(List.of());
        Text text = new Text(
                field,
                Chunks.of(texts.stream().filter(Json::isScalar).map(Json::text).collect(Collectors.joining("\n"))));
        String name = path + SemanticFields.SUFFIX;
        if (text.chunks.isEmpty()) {
            return changed.with(name, null);
        }
        boolean isCurrent = value.valuesAt(name + "." + SemanticFields.MODEL + ".fingerprint").stream()
                        .anyMatch(known -> known.text().equals(text.fingerprint()))
                && !value.valuesAt(name + "." + (field.getSemantic().getChunking() ? SemanticFields.CHUNKS + "." : "")
                                + SemanticFields.EMBEDDING)
                        .isEmpty();
        return isCurrent ? changed : changed.with(name, objects.apply(text));
    }

    private static Json describe(Text text, Function<String, float[]> vectors) {
        Json object = Json.EMPTY_OBJECT.with(
                SemanticFields.MODEL,
                Json.EMPTY_OBJECT.with("id", Json.of(text.model())).with("fingerprint", Json.of(text.fingerprint())));
        if (!text.field.getSemantic().getChunking()) {
            return object.with(
                    SemanticFields.EMBEDDING,
                    numbers(Chunks.mean(
                            text.chunks, text.chunks.stream().map(vectors).toList())));
        }
        return object.with(
                SemanticFields.CHUNKS,
                Json.array(text.chunks.stream()
                        .map(chunk -> Json.EMPTY_OBJECT
                                .with(SemanticFields.TEXT, Json.of(chunk))
                                .with(SemanticFields.EMBEDDING, numbers(vectors.apply(chunk))))
                        .toList()));
    }

    private static Json numbers(float[] vector) {
        return Json.array(IntStream.range(0, vector.length)
                .mapToObj(i -> Json.scalar(Json.Kind.DECIMAL, Float.toString(vector[i])))
                .toList());
    }
}
