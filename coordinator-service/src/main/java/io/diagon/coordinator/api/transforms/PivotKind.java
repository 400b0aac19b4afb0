package io.diagon.coordinator.api.transforms;

import io.diagon.coordinator.core.access.Action;
import io.diagon.dsl.json.Json;
import io.diagon.text.LowerCase;
import java.util.Map;

/** The names in which the APIs of transforms and rollups differ. */
enum PivotKind {
    TRANSFORM("/_plugins/_transform", "enabled_at", "updated_at", "last_updated_at", "documents_indexed"),
    ROLLUP("/_plugins/_rollup/jobs", "enabled_time", "last_updated_time", "last_updated_time", "rollups_indexed");

    final String path;
    final String enabledTime;
    final String updateTime;
    final String runTime;
    final String written;

    PivotKind(String path, String enabledTime, String updateTime, String runTime, String written) {
        this.path = path;
        this.enabledTime = enabledTime;
        this.updateTime = updateTime;
        this.runTime = runTime;
        this.written = written;
    }

    String label() {
        return LowerCase.of(name());
    }

    /** The kind of the stored objects. */
    String plural() {
        return label() + "s";
    }

    /** Such as {@code START} for {@link Action#START_ROLLUP}. */
    Action action(String verb) {
        return Action.valueOf(verb + "_" + name() + (verb.equals("LIST") ? "S" : ""));
    }

    /** Checks the structure. See {@link Rollup#parse} for the names. */
    Pivot parse(Json json, Map<String, String> names) {
        Pivot pivot = this == TRANSFORM ? Transform.parse(json) : Rollup.parse(json, names);
        if (pivot.pageSize() > 0 && (pivot.source().isEmpty() || pivot.target().isEmpty())) {
            throw json.invalid("[source_index] and [target_index] must not be empty");
        }
        return pivot;
    }
}
