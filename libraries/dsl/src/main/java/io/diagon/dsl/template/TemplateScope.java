package io.diagon.dsl.template;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the names of a template: in the value of the innermost section, then in those around it, and then in the
 * model.
 */
final class TemplateScope {
    /** Sections over lists within each other repeat very often, even if they write nothing. */
    private static final int MAX_PARTS = 1_000_000;

    private final Function<String, @Nullable Object> model;
    private final @Nullable TemplateScope outer;
    private final @Nullable Object value;
    /** How many parts were written. All scopes of a template share it. */
    private final AtomicInteger parts;

    TemplateScope(Function<String, @Nullable Object> model) {
        this(model, null, null, new AtomicInteger());
    }

    private TemplateScope(
            Function<String, @Nullable Object> model,
            @Nullable TemplateScope outer,
            @Nullable Object value,
            AtomicInteger parts) {
        this.parts = parts;
        this.model = model;
        this.outer = outer;
        this.value = value;
    }

    /** Called before parts are written. */
    void count(int written) {
        if (parts.addAndGet(written) > MAX_PARTS) {
            throw Template.invalid("the sections of a template repeat more than [" + MAX_PARTS + "] parts");
        }
    }

    /** The scope of a section for this value. */
    TemplateScope with(Object inner) {
        return new TemplateScope(model, this, inner, parts);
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
