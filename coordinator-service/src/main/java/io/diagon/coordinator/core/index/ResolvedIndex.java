package io.diagon.coordinator.core.index;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * An index that an expression selects.
 *
 * @param names by which it is selected: its own, that of its data stream, or those of aliases; at least one
 */
public record ResolvedIndex(IndexMetadata index, Set<String> names) {
    /** Only the aliases by which the expression selects the index, sorted. */
    public List<String> aliases() {
        return names.stream().filter(index::containsAliases).sorted().toList();
    }

    /** Whether this is a backing index that the expression selects by the name of its data stream. */
    public boolean isNamedByDataStream() {
        return index.hasBacking() && names.contains(index.getBacking().getDataStream());
    }

    /** Queries as JSON. A document has to match one of them; empty: all documents. */
    public List<ByteString> aliasFilters() {
        if (names.contains(index.getName())) {
            return List.of();
        }
        Set<ByteString> seen = new TreeSet<>(ByteString.unsignedLexicographicalComparator()); // hashes may collide
        List<ByteString> filters = names.stream()
                .map(name -> alias(name).getFilter())
                .filter(seen::add)
                .toList();
        filters.forEach(filter -> RequestScope.current().spend(Json.repeatedBytes(filter)));
        return filters.contains(ByteString.EMPTY) ? List.of() : filters;
    }

    /** Only the shards of these routing values are searched; empty: all shards. */
    public Set<String> searchRouting() {
        if (names.contains(index.getName())) {
            return Set.of();
        }
        List<String> lists =
                names.stream().map(name -> alias(name).getSearchRouting()).toList();
        lists.forEach(list -> RequestScope.current().read(list.length()));
        return lists.contains("")
                ? Set.of()
                : new HashSet<>(List.of(String.join(",", lists).split(",", -1))); // Set.copyOf is slow on collisions
    }

    private AliasMetadata alias(String name) {
        return index.getAliasesOrDefault(name, AliasMetadata.getDefaultInstance());
    }
}
