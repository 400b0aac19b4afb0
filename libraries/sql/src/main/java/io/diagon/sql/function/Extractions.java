package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/**
 * The functions that take parts out of a text. The arguments of most are the text, a regular expression and the number
 * of a group.
 */
final class Extractions {
    private Extractions() {}

    static void define(Functions table) {
        table.add("group of whole", 3, 3, Type.KEYWORD, call -> {
            Matcher matcher = matcher(call);
            return matcher.matches() ? matcher.group(call.small(2, 0)) : null;
        });
        table.add("first group", 3, 3, Type.KEYWORD, call -> {
            Matcher matcher = matcher(call);
            return matcher.find() ? matcher.group(call.small(2, 0)) : null;
        });
        table.add("all groups", 4, 4, Type.KEYWORD, call -> {
            List<?> found = ArrayFunctions.collect(matcher(call)
                    .results()
                    .map(match -> match.group(call.small(2, 0)))
                    .filter(Objects::nonNull)
                    .limit(call.whole(3)));
            return found.isEmpty() ? null : found;
        });
        table.add("offsets of groups", 2, 2, Type.KEYWORD, call -> {
            Matcher matcher = matcher(call);
            return !matcher.find()
                    ? null
                    : matcher.namedGroups().keySet().stream()
                            .sorted()
                            .filter(name -> matcher.start(name) >= 0)
                            .map(name -> name + "=" + matcher.start(name) + "-" + (matcher.end(name) - 1))
                            .collect(Collectors.joining("&"));
        });
        table.add("translate", 3, 3, Type.KEYWORD, call -> {
            Map<Integer, String> replacements = new HashMap<>();
            Iterator<String> targets =
                    call.text(2).codePoints().mapToObj(Character::toString).iterator();
            Patterns.checked(call.text(1))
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
