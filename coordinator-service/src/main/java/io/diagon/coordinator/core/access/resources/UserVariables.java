package io.diagon.coordinator.core.access.resources;

import io.diagon.dsl.json.Json;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Replaces variables such as {@code ${user.name}} in roles. Users may have chosen their values, so no value can change
 * the structure of a pattern or of a query. A text with a variable that the user lacks has no result, and permits
 * nothing.
 *
 * @param isList whether a variable holds several JSON values. This must never depend on the text of a value that users
 *     choose
 */
public record UserVariables(Function<String, @Nullable String> values, Predicate<String> isList) {
    private static final Set<String> ROLES = Set.of("user.roles", "user.securityRoles");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)}");

    /** A JSON string, or a variable outside of one. */
    private static final Pattern TOKEN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|" + VARIABLE.pattern());

    /**
     * @param attributes by names such as {@code attr.internal.department}
     * @param lists the names of the attributes that hold several values
     */
    public static UserVariables of(
            String name,
            Collection<String> backendRoles,
            Collection<String> roles,
            Map<String, String> attributes,
            Set<String> lists) {
        return new UserVariables(
                variable -> switch (dotted(variable)) {
                    case "user.name" -> name;
                    case "user.roles" -> inner(backendRoles);
                    case "user.securityRoles" -> inner(roles);
                    case String attribute -> attributes.get(attribute);
                },
                variable -> ROLES.contains(dotted(variable)) || lists.contains(dotted(variable)));
    }

    /** OpenSearch also takes {@code user_name} and {@code attr_internal_team}. */
    private static String dotted(String variable) {
        return variable.replaceFirst("^user_", "user.").replaceFirst("^attr_([a-z]+)_", "attr.$1.");
    }

    /** Replaces the variables. Empty if a value is missing, is empty, or contains a wildcard or a slash. */
    public Optional<String> inPattern(String pattern) {
        if (valuesIn(pattern)
                .anyMatch(value ->
                        value == null || value.isEmpty() || value.chars().anyMatch(c -> "*?/".indexOf(c) >= 0))) {
            return Optional.empty();
        }
        return Optional.of(replace(pattern, NamePatterns.isRegex(pattern) ? Pattern::quote : value -> value));
    }

    /** Outside of a string, a list stands for its values, as in {@code "terms": {"team": [${user.roles}]}}. */
    public Optional<String> inQuery(String json) {
        if (valuesIn(json).anyMatch(Objects::isNull)) {
            return Optional.empty();
        }
        return Optional.of(TOKEN.matcher(json)
                .replaceAll(token -> Matcher.quoteReplacement(replace(
                        token.group(),
                        token.group(1) == null
                                ? UserVariables::inner
                                : isList.test(token.group(1)) ? UserVariables::asList : UserVariables::asString))));
    }

    private Stream<@Nullable String> valuesIn(String text) {
        return VARIABLE.matcher(text).results().map(variable -> values.apply(variable.group(1)));
    }

    private String replace(String text, UnaryOperator<String> escape) {
        return VARIABLE.matcher(text)
                .replaceAll(variable -> Matcher.quoteReplacement(
                        escape.apply(Objects.requireNonNull(values.apply(variable.group(1))))));
    }

    private static String asString(String value) {
        return inner(List.of(value));
    }

    private static String asList(String value) {
        try {
            Json list = ResourceKind.parse(value.startsWith("[") ? value : "[" + value + "]");
            return inner(list.elements().stream().allMatch(Json::isScalar) ? list : List.of(value));
        } catch (JacksonException plainText) {
            return inner(List.of(value));
        }
    }

    /** The JSON of a string or a list, without the quotes or brackets around it. */
    private static String inner(Object value) {
        String json = ResourceKind.JSON.writeValueAsString(value);
        return json.substring(1, json.length() - 1);
    }

    /** Applies {@link #inPattern} to each pattern. It leaves out those that need a value that the user lacks. */
    public List<String> inPatterns(List<String> patterns) {
        return patterns.stream().map(this::inPattern).flatMap(Optional::stream).toList();
    }
}
