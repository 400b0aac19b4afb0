package io.diagon.script.painless;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code emit} in the scripts of derived fields. */
public final class Emit {
    private Emit() {}

    public static final class Value {
        private final ScriptBase.DerivedField script;

        public Value(ScriptBase.DerivedField script) {
            this.script = script;
        }

        /** Appends one value to the derived field of the current document. */
        public void emit(@Nullable Object value) {
            script.emitted.add(value);
        }
    }

    public static final class Point {
        private final ScriptBase.DerivedField script;

        public Point(ScriptBase.DerivedField script) {
            this.script = script;
        }

        /** Appends a geo point, as a map with {@code lat} and {@code lon}. */
        public void emit(double latitude, double longitude) {
            script.emitted.add(Map.of("lat", latitude, "lon", longitude));
        }
    }
}
