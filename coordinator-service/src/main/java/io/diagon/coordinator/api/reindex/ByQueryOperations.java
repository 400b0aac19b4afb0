package io.diagon.coordinator.api.reindex;

import static io.diagon.error.SearchException.invalid;

import io.diagon.coordinator.core.search.SourceFiltering;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.WriteValidation;
import io.diagon.protocol.common.SourceFilter;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.script.ScriptThreads;
import io.diagon.script.UpdateScript;
import io.diagon.text.LowerCase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns the hits of a page into the operations of a {@link ByQueryRun}.
 *
 * @param operation without the script
 * @param fields the part of the source that is written
 * @param script null: none
 * @param isReindex whether the script may change the index, id, routing and version
 */
record ByQueryOperations(
        Function<FoundDocument, BulkItem> operation,
        SourceFilter fields,
        @Nullable Script script,
        boolean isReindex,
        ScriptThreads threads) {
    /** Returns one for each hit; empty if the script skips the document. */
    List<Optional<BulkItem>> of(List<FoundDocument> hits) {
        SourceFiltering filtering = new SourceFiltering(fields);
        Script present = script;
        if (present == null) {
            return hits.stream().map(hit -> Optional.of(item(hit, filtering))).toList();
        }
        return threads.call(scripts -> {
            UpdateScript page = new UpdateScript(scripts);
            return hits.stream()
                    .map(hit -> scripted(hit, item(hit, filtering), present, page))
                    .toList();
        });
    }

    private BulkItem item(FoundDocument hit, SourceFiltering filtering) {
        BulkItem item = operation.apply(hit);
        WriteOperation whole = item.operation();
        if (whole.getSource().isEmpty() || fields.equals(SourceFilter.getDefaultInstance())) {
            return item;
        }
        WriteOperation part =
                whole.toBuilder().setSource(filtering.apply(whole.getSource())).build();
        return new BulkItem(item.index(), part, item.requireAlias(), item.rejection(), item.pipeline());
    }

    private Optional<BulkItem> scripted(FoundDocument hit, BulkItem item, Script present, UpdateScript page) {
        FetchedDocument document = hit.document();
        Map<String, @Nullable Object> before =
                UpdateScript.ctx("index", hit.index(), document.getId(), document.getRouting(), document.getVersion());
        UpdateScript.Result result =
                page.run(present, new HashMap<>(before), item.operation().getSource());
        WriteOperation.Builder write = item.operation().toBuilder().setSource(result.source());
        String index = item.index();
        for (String name : List.of("_index", "_id", "_routing", "_version")) {
            if (Objects.equals(before.get(name), result.ctx().get(name))) {
                continue;
            }
            if (!isReindex) {
                throw invalid("Modifying [" + name + "] not allowed");
            }
            switch (name) {
                case "_index" -> index = result.text(name);
                case "_id" -> write.setId(result.text(name));
                case "_routing" -> write.setRouting(result.text(name));
                default -> setVersion(result.ctx().get(name), write);
            }
        }
        Set<String> added = new TreeSet<>(result.ctx().keySet());
        added.removeAll(before.keySet());
        if (!added.isEmpty()) {
            throw invalid("Invalid fields added to context " + added);
        }
        switch (LowerCase.of(result.text("op"))) {
            case "index" -> {}
            case "delete" -> write.setType(WriteOperation.Type.DELETE).clearSource();
            case "noop" -> {
                return Optional.empty();
            }
            default ->
                throw invalid("Operation type [" + result.text("op")
                        + "] not allowed, only [noop, index, delete] are allowed");
        }
        WriteOperation changed = write.build();
        return Optional.of(new BulkItem(
                index,
                changed,
                item.requireAlias(),
                WriteValidation.check(changed, index).orElse(null),
                item.pipeline()));
    }

    private static void setVersion(@Nullable Object version, WriteOperation.Builder write) {
        switch (version) {
            case null -> write.clearVersion().setVersionType(VersionType.INTERNAL);
            case Integer _, Long _ -> write.setVersion(((Number) version).longValue());
            default -> throw invalid("_version may only be set to an int or a long but was [" + version + "]");
        }
    }
}
