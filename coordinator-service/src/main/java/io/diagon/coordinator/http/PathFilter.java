package io.diagon.coordinator.http;

import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.filter.FilteringGeneratorDelegate;
import tools.jackson.core.filter.TokenFilter;

/**
 * Filters JSON by paths, for {@code filter_path}. The elements of a path are separated by dots; {@code *} matches
 * within an element, {@code **} any number of elements.
 */
final class PathFilter extends TokenFilter {
    /** A longer parameter starts its request in the worker, because a request cannot move during its response. */
    static final int SHORT_LENGTH = 256;

    /** The heap of the results that the filters of all levels cache together. Hits repeat the same names. */
    private static final long MAX_KNOWN_BYTES = 128 << 10;

    /** Of one such result, without its name and its states. */
    private static final int KNOWN_BYTES = 256;

    /** A request also pays for the members that the filter drops. */
    private static final long STEPS_OF_MEMBER = 8;

    private final Patterns patterns;
    /**
     * The pattern elements that the next name is compared with. The patterns bound their number, not the depth of the
     * JSON.
     */
    private final BitSet states;

    private final boolean keep;
    private final boolean isRoot;
    private final Map<String, Optional<TokenFilter>> known = new HashMap<>();

    private PathFilter(Patterns patterns, BitSet states, boolean keep, boolean isRoot) {
        this.patterns = patterns;
        this.states = states;
        this.keep = keep;
        this.isRoot = isRoot;
    }

    /** The elements of all patterns in one list; null ends a pattern. */
    private record Patterns(List<@Nullable String> elements, BitSet starts, AtomicLong knownBytes) {
        static Patterns of(List<String> expressions) {
            List<@Nullable String> elements = new ArrayList<>();
            BitSet starts = new BitSet();
            for (String expression : expressions) {
                starts.set(elements.size());
                elements.addAll(List.of(expression.split("\\.", -1)));
                elements.add(null);
            }
            return new Patterns(elements, starts, new AtomicLong());
        }

        /** Pays for the cached result of a name. Returns false if the cache is full. */
        boolean tryKeep(String name) {
            return knownBytes.addAndGet(KNOWN_BYTES + 2L * name.length() + elements.size() / 4) <= MAX_KNOWN_BYTES;
        }

        /**
         * Adds the elements that may follow the name to {@code after}. Returns whether a pattern ends with the name.
         */
        boolean step(BitSet states, String name, BitSet after) {
            BitSet open = (BitSet) states.clone();
            for (int state = open.nextSetBit(0); state >= 0; state = open.nextSetBit(state + 1)) {
                String element = elements.get(state);
                if (element == null) {
                    continue;
                }
                boolean last = elements.get(state + 1) == null;
                if (element.equals("**")) {
                    after.set(state);
                    open.set(state + 1); // it may also match no element
                    if (last) {
                        return true;
                    }
                } else if (Wildcards.matches(element, name)) {
                    after.set(state + 1);
                    if (last) {
                        return true;
                    }
                }
            }
            return false;
        }
    }

    /** Applies {@code filter_path}. Patterns that begin with a minus exclude. */
    static JsonGenerator filter(JsonGenerator json, List<String> expressions) {
        List<String> excludes = expressions.stream()
                .filter(expression -> expression.startsWith("-"))
                .map(expression -> expression.substring(1))
                .toList();
        List<String> includes = expressions.stream()
                .filter(expression -> !expression.startsWith("-"))
                .toList();
        JsonGenerator filtered = json;
        if (!excludes.isEmpty()) {
            filtered = delegate(filtered, start(excludes, false));
        }
        if (!includes.isEmpty()) {
            filtered = delegate(filtered, start(includes, true));
        }
        return filtered;
    }

    private static JsonGenerator delegate(JsonGenerator json, TokenFilter filter) {
        RequestScope scope = RequestScope.current();
        return new FilteringGeneratorDelegate(json, filter, Inclusion.INCLUDE_ALL_AND_PATH, true) {
            @Override
            public JsonGenerator writeName(String name) {
                scope.spend(STEPS_OF_MEMBER + 2L * name.length());
                return super.writeName(name);
            }

            @Override
            public JsonGenerator writeString(@Nullable String value) {
                scope.spend(value == null ? 0 : value.length() / 2);
                return super.writeString(value);
            }
        };
    }

    private static PathFilter start(List<String> expressions, boolean keep) {
        Patterns patterns = Patterns.of(expressions);
        return new PathFilter(patterns, patterns.starts, keep, true);
    }

    @Override
    public TokenFilter includeElement(int index) {
        return this;
    }

    @Override
    public @Nullable TokenFilter includeProperty(String name) {
        Optional<TokenFilter> outcome = known.get(name);
        if (outcome == null) {
            outcome = Optional.ofNullable(filterOf(name));
            if (patterns.tryKeep(name)) {
                known.put(name, outcome);
            }
        }
        return outcome.orElse(null);
    }

    private @Nullable TokenFilter filterOf(String name) {
        BitSet after = new BitSet();
        if (patterns.step(states, name, after)) {
            return keep ? TokenFilter.INCLUDE_ALL : null;
        }
        if (after.isEmpty()) {
            return keep ? null : TokenFilter.INCLUDE_ALL;
        }
        return new PathFilter(patterns, after, keep, false);
    }

    /** The response stays an object if nothing in it matches: clients cannot parse an empty body. */
    @Override
    public boolean includeEmptyObject(boolean contentsFiltered) {
        return isRoot;
    }

    @Override
    protected boolean _includeScalar() {
        return !keep;
    }
}
