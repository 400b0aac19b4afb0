package io.diagon.cluster.tests;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks whether the history of a document is linearizable: whether each operation can have taken effect at one moment
 * between its request and its response. Operations with an unknown outcome may take effect at any later moment, or
 * never.
 *
 * <p>The algorithm is that of Wing and Gong, "Testing and verifying concurrent objects" (1993), with the cache of
 * configurations of Lowe, "Testing for linearizability" (2017). Two rules keep unknown outcomes from making the search
 * exponential. Of those with the same effect, only the first is tried. A state is not explored again if it was reached
 * with a subset of them.
 */
final class Linearizability {
    private Linearizability() {}

    /** Stands for every value that no operation has read. No operation can tell such values apart. */
    private static final long UNREAD = Long.MAX_VALUE;

    /** @param done the operations with a known outcome that have taken effect */
    private record State(BitSet done, long value) {}

    /** @param used the operations with an unknown outcome that have taken effect */
    private record Configuration(State state, BitSet used) {}

    private record Effect(DocumentOperation.Kind kind, long expected, long value) {}

    /** @param operations of one document that does not exist at first */
    static boolean holds(List<DocumentOperation> operations) {
        List<DocumentOperation> history = operations.stream()
                .filter(operation -> operation.certain() || operation.kind() != DocumentOperation.Kind.READ)
                .sorted(Comparator.comparingLong(DocumentOperation::invoked))
                .toList();
        Set<Long> read = new HashSet<>(Set.of(0L));
        history.forEach(operation ->
                read.add(operation.kind() == DocumentOperation.Kind.READ ? operation.value() : operation.expected()));
        Map<State, List<BitSet>> seen = new HashMap<>();
        Deque<Configuration> open = new ArrayDeque<>();
        open.push(new Configuration(new State(new BitSet(), 0), new BitSet()));
        while (!open.isEmpty()) {
            Configuration at = open.pop();
            List<BitSet> ways = seen.computeIfAbsent(at.state(), _ -> new ArrayList<>());
            if (ways.stream().anyMatch(way -> way.stream().allMatch(at.used()::get))) {
                continue;
            }
            ways.add(at.used());
            BitSet done = at.state().done();
            long limit = firstCompletion(history, done);
            if (limit == Long.MAX_VALUE) {
                return true;
            }
            Set<Effect> tried = new HashSet<>();
            for (int i = 0; i < history.size() && history.get(i).invoked() <= limit; i++) {
                DocumentOperation next = history.get(i);
                long after = done.get(i) || at.used().get(i)
                        ? -1
                        : next.apply(at.state().value());
                if (after < 0) {
                    continue;
                }
                long value = read.contains(after) ? after : UNREAD;
                if (next.certain()) {
                    open.addFirst(new Configuration(new State(with(done, i), value), at.used()));
                } else if (tried.add(new Effect(next.kind(), next.expected(), value))) {
                    open.addLast(new Configuration(new State(done, value), with(at.used(), i)));
                }
            }
        }
        return false;
    }

    private static BitSet with(BitSet set, int index) {
        BitSet more = (BitSet) set.clone();
        more.set(index);
        return more;
    }

    /**
     * The earliest response of the remaining operations. Operations with a later request cannot take effect before it.
     */
    private static long firstCompletion(List<DocumentOperation> history, BitSet done) {
        long first = Long.MAX_VALUE;
        for (int i = 0; i < history.size(); i++) {
            if (!done.get(i) && history.get(i).certain()) {
                first = Math.min(first, history.get(i).completed());
            }
        }
        return first;
    }
}
