package io.diagon.migration.metadata;

import java.util.ArrayList;
import java.util.List;

/**
 * Everything of the old cluster that may move.
 *
 * @param cluster its uuid; empty for a snapshot without the global state
 * @param definitions all but the indices
 * @param findings about things that could not be read
 */
public record Catalog(String cluster, List<Definition> definitions, List<OldIndex> indices, List<Finding> findings) {
    /** Returns the things that the user wants. The report gets the others, and the indices that cannot move whole. */
    public Catalog select(Selection selection, Report report) {
        List<Definition> wanted = new ArrayList<>();
        for (Definition each : definitions) {
            selection
                    .skips(each.kind(), each.name())
                    .ifPresentOrElse(
                            why -> report.add(Finding.skipped(each.kind(), each.name(), why)), () -> wanted.add(each));
        }
        List<OldIndex> wantedIndices = new ArrayList<>();
        for (OldIndex index : indices) {
            selection
                    .skips(index)
                    .ifPresentOrElse(why -> report.add(Finding.skipped(Kind.INDEX, index.name(), why)), () -> {
                        index.findMissingSource(selection).ifPresent(report::add);
                        wantedIndices.add(index);
                    });
        }
        for (Definition each : List.copyOf(wanted)) {
            JobDefinitions.findCopiedTarget(each, wantedIndices).ifPresent(finding -> {
                report.add(finding);
                wanted.remove(each);
            });
        }
        for (Finding finding : findings) {
            report.add(selection
                    .skips(finding.kind(), finding.name())
                    .map(why -> Finding.skipped(finding.kind(), finding.name(), why))
                    .orElse(finding));
        }
        return new Catalog(cluster, wanted, wantedIndices, List.of());
    }

    /** Whether the definitions include an Index State Management policy. */
    public boolean hasPolicies() {
        return definitions.stream().anyMatch(definition -> definition.kind() == Kind.POLICY);
    }
}
