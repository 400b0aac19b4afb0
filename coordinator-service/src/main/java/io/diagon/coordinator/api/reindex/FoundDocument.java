package io.diagon.coordinator.api.reindex;

import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.search.FetchedDocument;
import org.jspecify.annotations.Nullable;

/** @param shard null: the document is of another cluster */
record FoundDocument(String index, @Nullable ShardId shard, FetchedDocument document) {
    /** Fails if the document has no source. */
    FetchedDocument withSource() {
        if (document.getSource().isEmpty()) {
            throw SearchException.invalid("[" + index + "][" + document.getId() + "] didn't store _source");
        }
        return document;
    }
}
