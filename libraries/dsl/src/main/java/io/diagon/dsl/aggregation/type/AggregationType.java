package io.diagon.dsl.aggregation.type;

import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.Aggregation;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The request of one type of aggregation. The parser, the reference, the console and a comparison with OpenSearch all
 * read this declaration. Immutable.
 *
 * @param example the smallest valid body; single quotes become double ones.
 *     Its fields are those of {@code DeclaredAggregationsTest}
 * @param parser reads a body into {@link Place#aggregation}
 */
public record AggregationType(
        String name, String example, List<Members.Member> members, BiConsumer<Json, Place> parser) {
    public AggregationType {
        example = example.replace('\'', '"');
    }

    /** @param start returns the builder of this type within the aggregation, with its defaults */
    public static <B> AggregationType of(
            String name, String example, Members<B> members, Function<Aggregation.Builder, B> start) {
        return new AggregationType(
                name,
                example,
                members.all(),
                (body, place) -> members.read(start.apply(place.aggregation()), body, place));
    }
}
