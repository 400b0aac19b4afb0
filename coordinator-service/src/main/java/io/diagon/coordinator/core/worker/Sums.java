package io.diagon.coordinator.core.worker;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Adds statistics as trees of JSON. No method changes its arguments. */
final class Sums {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private Sums() {}

    /** Adds the numbers with the same path. Of texts, and of lists with different entries, the newer one counts. */
    static JsonNode add(JsonNode older, JsonNode newer) {
        if (older.isNumber() && newer.isNumber()) {
            return older.isIntegralNumber() && newer.isIntegralNumber()
                    ? NODES.numberNode(older.asLong() + newer.asLong())
                    : NODES.numberNode(older.asDouble() + newer.asDouble());
        }
        if (older instanceof ObjectNode members && newer.isObject()) {
            ObjectNode sum = NODES.objectNode().setAll(members);
            newer.forEachEntry((name, value) -> sum.set(
                    name,
                    name.equals(NodeProcesses.HIGHEST) && value.isNumber()
                            ? NODES.numberNode(Math.max(older.path(name).asDouble(0), value.asDouble()))
                            : add(older.path(name), value)));
            return sum;
        }
        if (older.isArray() && newer.isArray() && namesOfEntries(older).equals(namesOfEntries(newer))) {
            ArrayNode sum = NODES.arrayNode();
            for (int i = 0; i < newer.size(); i++) {
                sum.add(add(older.get(i), newer.get(i)));
            }
            return sum;
        }
        return newer.isMissingNode() ? older : newer;
    }

    private static List<Set<String>> namesOfEntries(JsonNode list) {
        return list.valueStream()
                .map(entry -> Set.copyOf(entry.propertyNames()))
                .toList();
    }

    /** Sets the other numbers to 0, and removes the other objects. A path has only the names of members. */
    static JsonNode retain(JsonNode tree, List<String> path, Predicate<List<String>> isKept) {
        if (tree.isArray()) {
            return NODES.arrayNode()
                    .addAll(tree.valueStream()
                            .map(entry -> retain(entry, path, isKept))
                            .toList());
        }
        if (!tree.isObject()) {
            return tree;
        }
        ObjectNode kept = NODES.objectNode();
        tree.forEachEntry((name, value) -> {
            List<String> below = new ArrayList<>(path);
            below.add(name);
            if (isKept.test(below)) {
                kept.set(name, retain(value, below, isKept));
            } else if (value.isNumber()) {
                kept.put(name, 0);
            }
        });
        return kept;
    }
}
