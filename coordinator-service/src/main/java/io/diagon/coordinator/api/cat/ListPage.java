package io.diagon.coordinator.api.cat;

import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A page of {@code _list}. Pages follow the creation times of the indices. A token is a position in this order, so it
 * stays valid while indices come and go.
 *
 * @param nextToken null: this is the last page
 */
record ListPage<T>(List<T> items, @Nullable String nextToken) {
    private static final Parameter<Integer> SIZE = Parameter.integer("size");
    private static final Parameter<Position> NEXT_TOKEN = Parameter.of("next_token", Position::parse);
    private static final Parameter<Boolean> DESCENDING = Parameter.of("sort", order -> switch (order) {
        case "asc" -> false;
        case "desc" -> true;
        default -> throw SearchException.invalid("value of sort can either be asc or desc");
    });

    static final ParameterSet PARAMETERS = ParameterSet.of(
            CatResponse.LAYOUT,
            TimeoutParameters.LOCAL,
            TimeoutParameters.UNUSED,
            IndexParameters.OPTIONS,
            SIZE,
            NEXT_TOKEN,
            DESCENDING);

    record Position(long creationMillis, String index, int shard) {
        private static final Comparator<Position> BY_INDEX =
                Comparator.comparingLong(Position::creationMillis).thenComparing(Position::index);

        static Position of(IndexMetadata index, int shard) {
            return new Position(index.getCreationMillis(), index.getName(), shard);
        }

        private String token() {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString((creationMillis + "|" + index + "|" + shard).getBytes(StandardCharsets.UTF_8));
        }

        private static Position parse(String token) {
            try {
                String[] parts =
                        new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8).split("\\|", 3);
                return new Position(Long.parseLong(parts[0]), parts[1], Integer.parseInt(parts[2]));
            } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
                throw SearchException.invalid("[next_token] is not that of an earlier page", malformed);
            }
        }
    }

    /**
     * Selects the page that the request asks for. Items with the same position stay together.
     *
     * @param defaultSize a request may ask for ten times as many
     */
    static <T> ListPage<T> of(RestRequest request, List<T> all, Function<T, Position> position, int defaultSize) {
        int size = request.get(SIZE, defaultSize);
        if (size < 1 || size > 10 * defaultSize) {
            throw SearchException.invalid(
                    size < 1
                            ? "size must be greater than zero"
                            : "size should be less than [" + 10 * defaultSize + "]");
        }
        Comparator<Position> order = (request.get(DESCENDING, false) ? Position.BY_INDEX.reversed() : Position.BY_INDEX)
                .thenComparingInt(Position::shard);
        NavigableMap<Position, List<T>> groups =
                all.stream().collect(Collectors.groupingBy(position, () -> new TreeMap<>(order), Collectors.toList()));
        NavigableMap<Position, List<T>> rest = request.find(NEXT_TOKEN)
                .map(last -> groups.tailMap(last, false))
                .orElse(groups);
        List<T> items = new ArrayList<>();
        for (List<T> group : rest.values()) {
            if (!items.isEmpty() && items.size() + group.size() > size) {
                return new ListPage<>(items, position.apply(items.getLast()).token());
            }
            items.addAll(group);
        }
        return new ListPage<>(items, null);
    }
}
