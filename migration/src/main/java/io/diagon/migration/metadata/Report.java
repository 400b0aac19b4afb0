package io.diagon.migration.metadata;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The findings of a command. A thing has one line, with its worst verdict and all reasons. Not thread-safe. */
public final class Report {
    private final Map<List<Object>, Finding> findings = new LinkedHashMap<>();

    /** Merges with an earlier finding of the same kind and name: the worse verdict wins, and both reasons stay. */
    public void add(Finding finding) {
        findings.merge(List.of(finding.kind(), finding.name()), finding, (first, second) -> {
            Finding worst = second.verdict().compareTo(first.verdict()) > 0 ? second : first;
            Finding other = worst.equals(first) ? second : first;
            return new Finding(
                    worst.verdict(),
                    worst.kind(),
                    worst.name(),
                    worst.reason() + (other.reason().isEmpty() ? "" : "; " + other.reason()));
        });
    }

    /** Sorted by verdict with the worst last, then by kind and name. */
    public Stream<Finding> stream() {
        return findings.values().stream()
                .sorted(Comparator.comparing(Finding::verdict)
                        .thenComparing(Finding::kind)
                        .thenComparing(Finding::name));
    }

    /** Whether the thing has the verdict BLOCKS; false if it has no finding. */
    public boolean blocks(Kind kind, String name) {
        Finding finding = findings.get(List.of(kind, name));
        return finding != null && finding.isBlocking();
    }

    /** Whether at least one finding has the verdict BLOCKS. */
    public boolean isBlocking() {
        return stream().anyMatch(Finding::isBlocking);
    }

    /** The worst findings come last, so they stay on the screen. */
    public void print() {
        stream().forEach(System.out::println);
        System.out.printf(
                "%nWorks: %d. Works after a change: %d. Skipped: %d. Blocks: %d.%n",
                Stream.of(Finding.Verdict.values())
                        .map(verdict -> stream()
                                .filter(each -> each.verdict() == verdict)
                                .count())
                        .toArray());
    }
}
