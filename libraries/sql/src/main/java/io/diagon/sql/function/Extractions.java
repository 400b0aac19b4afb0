package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/** The functions that take parts out of a text. A group is given by its number. */
final class Extractions {
    private Extractions() {}

    static void define(Functions.Chapter table) {
        table.function("group of whole(text, regex, group)", Type.KEYWORD).body(call -> {
            Matcher matcher = matcher(call);
            return matcher.matches() ? matcher.group(call.small(2, 0)) : null;
        });
        table.function("first group(text, regex, group)", Type.KEYWORD).body(call -> {
            Matcher matcher = matcher(call);
            return matcher.find() ? matcher.group(call.small(2, 0)) : null;
        });
        table.function("all groups(text, regex, group, limit)", Type.KEYWORD).body(call -> {
            List<?> found = ArrayFunctions.collect(matcher(call)
                    .results()
                    .map(match -> match.group(call.small(2, 0)))
                    .filter(Objects::nonNull)
                    .limit(call.whole(3)));
            return found.isEmpty() ? null : found;
        });
        table.function("offsets of groups(text, regex)", Type.KEYWORD).body(call -> {
            Matcher matcher = matcher(call);
            return !matcher.find()
                    ? null
                    : matcher.namedGroups().keySet().stream()
                            .sorted()
                            .filter(name -> matcher.start(name) >= 0)
                            .map(name -> name + "=" + matcher.start(name) + "-" + (matcher.end(name) - 1))
                            .collect(Collectors.joining("&"));
        });
        table.function("translate(text, characters, replacements)", Type.KEYWORD)
                .example("translate('a-b.c', '-.', '_')", "a_bc")
                .body(call -> {
                    Map<Integer, String> replacements = new HashMap<>();
                    Iterator<String> targets = call.text(2)
                            .codePoints()
                            .mapToObj(Character::toString)
                            .iterator();
                    call.text(1)
                            .codePoints()
                            .forEach(each -> replacements.putIfAbsent(each, targets.hasNext() ? targets.next() : ""));
                    StringBuilder result = new StringBuilder();
                    call.text(0)
                            .codePoints()
                            .forEach(each -> result.append(replacements.getOrDefault(each, Character.toString(each))));
                    return result.toString();
                });
    }

    private static Matcher matcher(Arguments call) {
        return Patterns.matcher(call.text(1), call.text(0));
    }
}
