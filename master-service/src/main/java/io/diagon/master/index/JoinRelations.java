package io.diagon.master.index;

import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.JoinRelation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The relations of a join field. They can be added but not removed, because documents refer to them. */
final class JoinRelations {
    /** The text of each one repeats the name of the field. */
    private static final int MAX_CONFLICTS = 5;

    private JoinRelations() {}

    /** Checks that the field is at the top of the mapping, and that no kind of documents has several parents. */
    static void check(String path, FieldMapping field) {
        if (path.indexOf('.') >= 0) {
            throw MappingRules.parsingError(
                    "join field [" + path + "] cannot be added inside an object or in a multi-field");
        }
        Set<String> known = new HashSet<>();
        List<String> conflicts = field.getRelationsList().stream()
                .flatMap(relation -> relation.getChildrenList().stream())
                .filter(child -> !known.add(child))
                .limit(MAX_CONFLICTS)
                .map(child -> "[" + child + "] cannot have multiple parents")
                .toList();
        if (!conflicts.isEmpty()) {
            throw MappingRules.parsingError("invalid definition for join field [" + path + "]:\n" + conflicts);
        }
    }

    /** Checks that an update keeps all relations, and that the new ones do not connect known kinds of documents. */
    static void checkUpdate(String path, FieldMapping known, FieldMapping update) {
        Map<String, Set<String>> before = byParent(known);
        Map<String, Set<String>> after = byParent(update);
        Set<String> knownChildren =
                before.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        List<String> conflicts = new ArrayList<>();
        before.keySet().stream()
                .filter(parent -> !after.containsKey(parent))
                .limit(MAX_CONFLICTS)
                .forEach(parent -> conflicts.add("cannot remove parent [" + parent + "] in join field [" + path + "]"));
        after.forEach((parent, children) -> {
            if (conflicts.size() >= MAX_CONFLICTS) {
                return;
            }
            if (before.containsKey(parent)) {
                before.get(parent).stream()
                        .filter(child -> !children.contains(child))
                        .limit(MAX_CONFLICTS)
                        .forEach(child ->
                                conflicts.add("cannot remove child [" + child + "] in join field [" + path + "]"));
                return;
            }
            if (knownChildren.contains(parent)) {
                conflicts.add("cannot create parent [" + parent + "] from an existing child");
            }
            children.stream()
                    .filter(before::containsKey)
                    .limit(MAX_CONFLICTS)
                    .forEach(child -> conflicts.add("cannot create child [" + child + "] from an existing parent"));
        });
        if (!conflicts.isEmpty()) {
            throw SearchException.invalid("Mapper for [" + path + "] conflicts with existing mapping:\n" + conflicts);
        }
    }

    private static Map<String, Set<String>> byParent(FieldMapping field) {
        Map<String, Set<String>> relations = new LinkedHashMap<>();
        for (JoinRelation relation : field.getRelationsList()) {
            relations.put(relation.getParent(), new LinkedHashSet<>(relation.getChildrenList()));
        }
        return relations;
    }
}
