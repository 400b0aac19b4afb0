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

        public void emit(@Nullable Object value) {
            script.emitted.add(value);
        }
    }

    public static final class Point {
        private final ScriptBase.DerivedField script;

        public Point(ScriptBase.DerivedField script) {
            this.script = script;
        }

        public void emit(double latitude, double longitude) {
            script.emitted.add(Map.of("lat", latitude, "lon", longitude));
        }
    }
}
