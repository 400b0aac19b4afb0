package io.diagon.script.painless;

import io.diagon.script.runtime.Variables;
import java.util.Objects;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.opensearch.common.util.BitMixer;

/** {@code randomScore} of scripts. Painless passes the arguments of the first call to the constructor. */
public final class RandomScores {
    private RandomScores() {}

    public static final class ByField {
        private final Variables variables;
        private final int seed;
        private final String field;

        public ByField(ScriptBase.Score script, int seed, String field) {
            this.variables = script.variables;
            this.seed = BitMixer.mix32(variables.salt ^ seed);
            this.field = field;
        }

        /** A number in [0, 1) from the seed, the salt of the shard and the first value of the field. */
        public double randomScore() {
            Object value = Objects.requireNonNull(variables.doc.get(field)).get(0);
            return (StringHelper.murmurhash3_x86_32(new BytesRef(value.toString()), seed) & 0xFFFFFF) * 0x1p-24;
        }
    }

    public static final class ByDocument {
        private final ByField scores;

        public ByDocument(ScriptBase.Score script, int seed) {
            scores = new ByField(script, seed, "_doc");
        }

        /** A number in [0, 1) from the seed, the salt of the shard and the value of {@code _doc}. */
        public double randomScore() {
            return scores.randomScore();
        }
    }
}
