package io.diagon.coordinator.core.worker;

import com.google.common.collect.Streams;
import io.diagon.dsl.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Adds statistics as trees of JSON. */
final class Sums {
    private static final int MAX_KEPT_BYTES = 512 << 10;

    private Sums() {}

    /** For a sum that is kept: each addend may bring new names. A large sum starts again, as after a restart. */
    static Json addWithin(Json older, Json newer) {
        Json sum = add(older, newer);
        int bytes = sum.toBytes().size();
        return bytes <= MAX_KEPT_BYTES || bytes <= 2 * newer.toBytes().size() ? sum : newer;
    }

    /** Adds the numbers with the same path. Of texts, and of lists with different entries, the newer one counts. */
    static Json add(Json older, Json newer) {
        if (older.kind() == Json.Kind.INTEGER && newer.kind() == Json.Kind.INTEGER) {
            return Json.of(older.asLong() + newer.asLong());
        }
        if (older.isNumber() && newer.isNumber()) {
            return Json.scalar(Json.Kind.DECIMAL, Double.toString(older.asDouble() + newer.asDouble()));
        }
        if (older.isObject() && newer.isObject()) {
            Map<String, Json> sum = new LinkedHashMap<>(older.members());
            newer.members()
                    .forEach((name, value) -> sum.merge(
                            name,
                            value,
                            name.equals(NodeProcesses.HIGHEST) && value.isNumber() ? Sums::max : Sums::add));
            return Json.object(sum);
        }
        if (older.isArray() && newer.isArray() && namesOfEntries(older).equals(namesOfEntries(newer))) {
            return Json.array(Streams.zip(older.elements().stream(), newer.elements().stream(), Sums::add)
                    .toList());
        }
        return newer;
    }

    private static Json max(Json one, Json other) {
        return one.asDouble() > other.asDouble() ? one : other;
    }

    private static List<Set<String>> namesOfEntries(Json list) {
        return list.elements().stream().map(entry -> entry.members().keySet()).toList();
    }

    /** Sets the other numbers to 0, and removes the other objects. A path has only the names of members. */
    static Json retain(Json tree, List<String> path, Predicate<List<String>> isKept) {
        if (tree.isArray()) {
            return Json.array(tree.elements().stream()
                    .map(entry -> retain(entry, path, isKept))
                    .toList());
        }
        if (!tree.isObject()) {
            return tree;
        }
        Map<String, Json> kept = new LinkedHashMap<>();
        tree.members().forEach((name, value) -> {
            List<String> below = new ArrayList<>(path);
            below.add(name);
            if (isKept.test(below)) {
                kept.put(name, retain(value, below, isKept));
            } else if (value.isNumber()) {
                kept.put(name, Json.of(0));
            }
        });
        return Json.object(kept);
    }
}
