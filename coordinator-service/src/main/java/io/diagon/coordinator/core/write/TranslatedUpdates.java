package io.diagon.coordinator.core.write;

import com.google.common.collect.Lists;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.IndexTemplates;
import io.diagon.cluster.Replacements;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.DynamicTemplate;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Executes updates in indices with percolator or semantic fields. The primary merges the document, as for other
 * updates. But it can neither parse queries nor embed texts, so it returns the document, and the coordinator writes it.
 * All other operations are executed as they are.
 */
final class TranslatedUpdates {
    private final Supplier<ClusterState> state;
    private final BiFunction<List<BulkItem>, BulkOptions, List<BulkItemResponse>> executor;

    /** @param executor executes operations that are not such updates */
    TranslatedUpdates(
            Supplier<ClusterState> state, BiFunction<List<BulkItem>, BulkOptions, List<BulkItemResponse>> executor) {
        this.state = state;
        this.executor = executor;
    }

    /** Executes the operations in their order, because several may be on the same document. */
    List<BulkItemResponse> execute(List<BulkItem> items, BulkOptions options) {
        Map<String, Boolean> indices = new HashMap<>(); // whether they have such a field
        RequestScope scope = RequestScope.current();
        if (scope.isInFront()
                && items.stream()
                        .anyMatch(item -> item.rejection() == null
                                && (item.operation().getUpdate().getReturnSource()
                                        || indices.computeIfAbsent(item.index(), this::needsCoordinator)))) {
            scope.requireWorker();
        }
        List<BulkItemResponse> responses = new ArrayList<>(items.size());
        int executed = 0;
        for (int i = 0; i < items.size(); i++) {
            BulkItem item = items.get(i);
            if (item.operation().getType() == WriteOperation.Type.UPDATE
                    && item.rejection() == null
                    && indices.computeIfAbsent(item.index(), this::needsCoordinator)) {
                if (executed < i) {
                    responses.addAll(executor.apply(items.subList(executed, i), options));
                }
                responses.add(update(item, options, merged -> execute(merged, options)));
                executed = i + 1;
            }
        }
        if (executed == 0) {
            return executor.apply(items, options);
        }
        if (executed < items.size()) {
            responses.addAll(executor.apply(items.subList(executed, items.size()), options));
        }
        return responses;
    }

    private boolean needsCoordinator(String name) {
        try {
            ClusterState now = state.get();
            return WriteTarget.find(now, name, false)
                    .map(target -> needsCoordinator(now, target.index()))
                    .orElseGet(() -> needsCoordinator( // an upsert creates the index
                            IndexTemplates.forIndex(now, name, false).getMapping()));
        } catch (SearchException invalid) {
            return false; // reported when the operation is routed
        }
    }

    /** A write that meets the switch of a rebuild goes on to its target. */
    static boolean needsCoordinator(ClusterState state, IndexMetadata index) {
        return needsCoordinator(index.getMapping())
                || Replacements.rebuildTarget(state, index)
                        .filter(target -> needsCoordinator(target.getMapping()))
                        .isPresent();
    }

    /** Whether the coordinator has to add parsed queries or embeddings to the documents. */
    static boolean needsCoordinator(IndexMapping mapping) {
        List<FieldMapping> fields = mapping.getPropertiesList();
        List<FieldMapping> dynamic = Lists.transform(mapping.getDynamicTemplatesList(), DynamicTemplate::getMapping);
        return FieldTypes.occursIn(FieldType.PERCOLATOR, fields)
                || FieldTypes.occursIn(FieldType.PERCOLATOR, dynamic)
                || FieldTypes.occursIn(FieldType.SEMANTIC, fields);
    }

    /** Starts again, until the timeout, if the document has changed before the merged one is written. */
    BulkItemResponse update(BulkItem item, BulkOptions options, Function<BulkItem, BulkItemResponse> writer) {
        long end = System.nanoTime() + options.writeTimeout().toNanos();
        WriteOperation.Builder merge = item.operation().toBuilder();
        merge.getUpdateBuilder().setTranslateOnly(true);
        BulkOptions withoutRefresh = new BulkOptions(
                options.access(), RefreshPolicy.NONE, options.timeout(), options.activeCopies(), options.memory());
        while (true) {
            BulkItemResponse merged = execute(item.with(merge.build()), withoutRefresh);
            if (!merged.result().hasTranslated()) {
                return merged.to(item, merged.result());
            }
            WriteOperation write = merged.result().getTranslated();
            BulkItemResponse written = writer.apply(item.with(write));
            boolean hasConflict = written.result().getFailure().getCode() == ErrorCode.VERSION_CONFLICT.number();
            // A pipeline may have chosen another document, whose conflict stays.
            boolean isSameDocument = written.index().equals(merged.index())
                    && written.id().equals(merged.id())
                    && written.item().operation().getRouting().equals(write.getRouting());
            if (!hasConflict || !isSameDocument || System.nanoTime() - end >= 0) {
                WriteResult.Builder result = written.result().toBuilder();
                if (item.operation().getUpdate().getReturnSource() && !written.hasFailed()) {
                    result.setSource(write.getSource());
                }
                return written.to(item, result.build());
            }
        }
    }

    private BulkItemResponse execute(BulkItem item, BulkOptions options) {
        return executor.apply(List.of(item), options).getFirst();
    }
}
