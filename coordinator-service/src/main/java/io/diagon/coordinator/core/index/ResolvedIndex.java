package io.diagon.coordinator.core.index;

import com.google.protobuf.ByteString;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.List;
import java.util.Set;

/**
 * An index that an expression resolves to.
 *
 * @param aliasFilters JSON filters of the aliases that the index was addressed by; a document has to match one of them; empty: all documents
 * @param searchRouting search routing of these aliases; empty: all shards
 */
public record ResolvedIndex(IndexMetadata index, List<ByteString> aliasFilters, Set<String> searchRouting) {}
