package io.diagon.sql.function;

import io.diagon.error.SearchException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A path into parsed JSON, such as <code>a{0}.b{}.['c.d']</code>.
 *
 * @param steps a text is the name of a member, and a number is a position in an array
 */
record JsonPath(List<Object> steps) {
    private static final Integer ALL = -1;
    private static final Pattern STEP =
            Pattern.compile("\\G\\.?(?:\\['([^']*+)']|[{\\[](\\d{1,9})?\\*?[}\\]]|([^.{\\[]++))");

    /** A member of an object, which may be missing, or an element of an array. */
    record Place(Object parent, Object step) {
        @Nullable
        Object get() {
            return parent instanceof List<?> array ? array.get((Integer) step) : ((Map<?, ?>) parent).get(step);
        }

        @SuppressWarnings("unchecked")
        void set(@Nullable Object value) {
            if (parent instanceof List) {
                ((List<@Nullable Object>) parent).set((Integer) step, value);
            } else {
                ((Map<Object, @Nullable Object>) parent).put(step, value);
            }
        }

        void remove() {
            if (parent instanceof List<?> array) {
                array.remove((int) step);
            } else {
                ((Map<?, ?>) parent).remove(step);
            }
        }
    }

    static JsonPath parse(String text) {
        String path = text.replaceFirst("^\\$(?=[.\\[]|$)", "");
        List<Object> steps = new ArrayList<>();
        int end = 0;
        for (Matcher step = STEP.matcher(path); step.find(); end = step.end()) {
            String name = step.group(1) == null ? step.group(3) : step.group(1);
            steps.add(name != null ? name : step.group(2) == null ? ALL : Integer.valueOf(step.group(2)));
        }
        if (end < path.length()) {
            throw SearchException.invalid("the path is not valid [" + text + "]");
        }
        return new JsonPath(steps);
    }

    List<Place> find(Object root) {
        List<Place> places = List.of(new Place(new ArrayList<>(List.of(root)), 0));
        for (Object step : steps) {
            places = places.stream()
                    .flatMap(place -> switch (place.get()) {
                        case Map<?, ?> object when step instanceof String -> Stream.of(new Place(object, step));
                        case List<?> array
                        when step.equals(ALL) ->
                            IntStream.range(0, array.size()).mapToObj(i -> new Place(array, i));
                        case List<?> array
                        when step instanceof Integer position && position < array.size() ->
                            Stream.of(new Place(array, step));
                        case null, default -> Stream.<Place>empty();
                    })
                    .toList();
        }
        return places;
    }

    /** Returns a list if the path has all elements of an array. */
    @Nullable
    Object read(Object root) {
        List<Object> found =
                find(root).stream().map(Place::get).filter(Objects::nonNull).toList();
        return steps.contains(ALL) && found.size() != 1 ? found : found.isEmpty() ? null : found.getFirst();
    }
}
