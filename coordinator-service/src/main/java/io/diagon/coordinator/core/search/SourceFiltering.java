package io.diagon.coordinator.core.search;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.dsl.json.DocumentJson;
import io.diagon.error.Attempt;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.common.SourceFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.filter.FilteringGeneratorDelegate;
import tools.jackson.core.filter.TokenFilter;

/** Filters {@code _source} by includes and excludes. Works on JSON tokens, without building a tree. */
public final class SourceFiltering {
    private static final ByteString EMPTY = ByteString.copyFromUtf8("{}");

    /** Comparisons of characters that a source may cost: these, and {@link #STEPS_PER_BYTE} for each of its bytes. */
    private static final long FREE_STEPS = 100_000_000;

    private static final long STEPS_PER_BYTE = 2000;

    /** An event loop gets few bytes of sources at a time, so this keeps it busy for milliseconds at most. */
    private static final long STEPS_PER_BYTE_ON_EVENT_LOOP = 32;

    private final List<String> includes;
    private final List<String> excludes;

    public SourceFiltering(SourceFilter filter) {
        this.includes = filter.getIncludesList();
        this.excludes = filter.getExcludesList();
    }

    /**
     * Returns an empty JSON object if no field is left. An empty input stays empty.
     *
     * @throws Attempt.Abandoned on an event loop, if the patterns or the names are costly
     */
    public ByteString apply(ByteString source) {
        if (source.isEmpty()) {
            return source;
        }
        ByteString.Output out = ByteString.newOutput(source.size());
        try (JsonParser parser = DocumentJson.FACTORY.createParser(ObjectReadContext.empty(), source.newInput());
                JsonGenerator json = new FilteringGeneratorDelegate(
                        DocumentJson.FACTORY.createGenerator(ObjectWriteContext.empty(), out),
                        new PathFilter(new StringBuilder(), 0, includes.isEmpty(), false, new Budget(source.size())),
                        TokenFilter.Inclusion.INCLUDE_ALL_AND_PATH,
                        true)) {
            parser.nextToken();
            DocumentJson.copy(parser, json);
        }
        ByteString filtered = out.toByteString();
        return filtered.isEmpty() ? EMPTY : filtered;
    }

    /** Many long patterns on many long names would hold a carrier of the virtual threads for minutes. */
    private static final class Budget {
        private final long limit;
        private final long limitOnEventLoop;
        private long spent;

        Budget(int sourceBytes) {
            limit = FREE_STEPS + STEPS_PER_BYTE * sourceBytes;
            limitOnEventLoop = STEPS_PER_BYTE_ON_EVENT_LOOP * sourceBytes;
        }

        void spend(long steps) {
            spent += Math.max(1, steps);
            if (spent > limitOnEventLoop) {
                RequestScope.current().preferWorker();
                EventLoops.requireOtherThread();
                RequestScope.current().spend(steps); // a request that cannot move lets others run
            }
            if (spent > limit) {
                throw SearchException.invalid("the patterns of [_source] are too many or too long for the document");
            }
        }
    }

    /** Knows its path, because patterns match whole paths: a {@code *} in them also matches dots. */
    private final class PathFilter extends TokenFilter {
        /** Begins with the path. All levels share it, because a copy for each would multiply a long name. */
        private final StringBuilder names;

        private final int pathLength;
        private final boolean included;
        private final boolean inArray;
        private final Budget budget;

        PathFilter(StringBuilder names, int pathLength, boolean included, boolean inArray, Budget budget) {
            this.budget = budget;
            this.inArray = inArray;
            this.names = names;
            this.pathLength = pathLength;
            this.included = included;
        }

        @Override
        public @Nullable TokenFilter includeProperty(String name) {
            names.setLength(pathLength);
            String full = names.append(pathLength == 0 ? "" : ".").append(name).toString();
            budget.spend(full.length());
            if (matches(excludes, full)) {
                return null;
            }
            boolean isIncluded = included || matches(includes, full);
            if (isIncluded && excludes.isEmpty()) {
                return TokenFilter.INCLUDE_ALL;
            }
            if (!isIncluded && includes.stream().noneMatch(pattern -> mayMatchBelow(pattern, full + '.'))) {
                return null;
            }
            return new PathFilter(names, full.length(), isIncluded, false, budget);
        }

        @Override
        public TokenFilter includeElement(int index) {
            return inArray ? this : new PathFilter(names, pathLength, included, true, budget);
        }

        @Override
        public boolean includeEmptyObject(boolean contentsFiltered) {
            // As in OpenSearch, arrays do not keep objects that the filter has emptied.
            return included && pathLength > 0 && !(inArray && contentsFiltered);
        }

        @Override
        public boolean includeEmptyArray(boolean contentsFiltered) {
            return included;
        }

        @Override
        protected boolean _includeScalar() {
            return included;
        }

        private boolean matches(List<String> patterns, String path) {
            for (String pattern : patterns) {
                int star = pattern.indexOf('*');
                budget.spend(
                        star < 0 || star == pattern.length() - 1
                                ? pattern.length()
                                : (long) pattern.length() * path.length());
                // A pattern also matches the names with dots that begin with a match.
                if (Wildcards.matches(pattern, path)
                        || (path.indexOf('.') >= 0 && Wildcards.matches(pattern + ".*", path))) {
                    return true;
                }
            }
            return false;
        }

        /** Whether the pattern may match a path that begins with the prefix. */
        private static boolean mayMatchBelow(String pattern, String prefix) {
            for (int i = 0; i < prefix.length(); i++) {
                if (i >= pattern.length()) {
                    return false;
                }
                if (pattern.charAt(i) == '*') {
                    return true;
                }
                if (pattern.charAt(i) != prefix.charAt(i)) {
                    return false;
                }
            }
            return true;
        }
    }
}
