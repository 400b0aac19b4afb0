package io.diagon.dsl.aggregation.type;

import io.diagon.dsl.declaration.Declaration;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.Aggregation;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The request of one type of aggregation. The parser, the reference, the console and a comparison with OpenSearch all
 * read this declaration. Immutable.
 *
 * @param example single quotes become double ones
 * @param parser reads a body into {@link Place#aggregation}
 */
public record AggregationType(String name, String example, List<Members.Member> members, BiConsumer<Json, Place> parser)
        implements Declaration {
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
