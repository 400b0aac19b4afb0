package io.diagon.dsl.template;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the names of a template: in the value of the innermost section, then in those around it, and then in the
 * model.
 */
final class TemplateScope {

    private final Function<String, @Nullable Object> model;
    private final @Nullable TemplateScope outer;
    private final @Nullable Object value;

    TemplateScope(Function<String, @Nullable Object> model) {
        this(model, null, null);
    }

    private TemplateScope(
            Function<String, @Nullable Object> model, @Nullable TemplateScope outer, @Nullable Object value) {
        this.model = model;
        this.outer = outer;
        this.value = value;
    }

    /** The scope of a section for this value. */
    TemplateScope with(Object inner) {
        return new TemplateScope(model, this, inner);
    }

    /** @param path the elements of a name such as {@code user.names.0}; none for the value of the section itself */
    @Nullable
    Object find(List<String> path) {
        if (path.isEmpty()) {
            return value;
        }
        Object found = first(path.getFirst());
        for (int i = 1; i < path.size() && found != null; i++) {
            found = member(found, path.get(i));
        }
        return found;
    }

    private @Nullable Object first(String name) {
        for (TemplateScope scope = this; scope.outer != null; scope = scope.outer) {
            Object found = scope.value == null ? null : member(scope.value, name);
            if (found != null) {
                return found;
            }
        }
        return model.apply(name);
    }

    private static @Nullable Object member(Object parent, String name) {
        return switch (parent) {
            case Map<?, ?> map -> map.get(name);
            case List<?> list -> {
                if (name.equals("size")) {
                    yield list.size();
                }
                boolean isPosition =
                        !name.isEmpty() && name.length() < 10 && name.chars().allMatch(c -> c >= '0' && c <= '9');
                int position = isPosition ? Integer.parseInt(name) : Integer.MAX_VALUE;
                yield position < list.size() ? list.get(position) : null;
            }
            default -> null;
        };
    }
}
