package io.diagon.script.painless;

import java.util.Objects;

/**
 * The statistics of terms in scripts that score. Painless needs a class for each function. The engine returns each
 * statistic as a column, whose name has the statistic, the field and the term.
 */
public final class TermStatistics {
    private TermStatistics() {}

    private static long read(ScriptBase.Score script, String statistic, String field, String term) {
        String column = ".." + statistic + '\n' + field + '\n' + term;
        return (Long) Objects.requireNonNull(script.variables.doc.get(column)).get(0);
    }

    public static final class InDocument {
        private final ScriptBase.Score script;

        public InDocument(ScriptBase.Score script) {
            this.script = script;
        }

        /** How often the term occurs in the field of the current document. */
        public int termFreq(String field, String term) {
            return (int) read(script, "termFreq", field, term);
        }
    }

    public static final class InShard {
        private final ScriptBase.Score script;

        public InShard(ScriptBase.Score script) {
            this.script = script;
        }

        /** How often the term occurs in the field, summed over the documents of the shard. */
        public long totalTermFreq(String field, String term) {
            return read(script, "totalTermFreq", field, term);
        }
    }

    public static final class OfField {
        private final ScriptBase.Score script;

        public OfField(ScriptBase.Score script) {
            this.script = script;
        }

        /** The number of tokens in the field, summed over the documents of the shard. */
        public long sumTotalTermFreq(String field) {
            return read(script, "sumTotalTermFreq", field, "");
        }
    }
}
