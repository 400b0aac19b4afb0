package io.diagon.dsl.aggregation.metric;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.GeoBoundsAggregation;
import io.diagon.protocol.aggregation.GeoBoundsPartial;
import io.diagon.protocol.aggregation.GeoCentroidPartial;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import tools.jackson.core.JsonGenerator;

/** {@code geo_bounds} and {@code geo_centroid}. */
final class GeoMetrics {
    private static final String EXAMPLE = "{'field': 'place'}";

    static final Metric BOUNDS = Metric.of(
                    "geo_bounds",
                    EXAMPLE,
                    Input.POINTS
                            .members(GeoBoundsAggregation.Builder::getSourceBuilder)
                            .optional("wrap_longitude", BOOLEAN, GeoBoundsAggregation.Builder::setWrapLongitude),
                    each -> each.getGeoBoundsBuilder().setWrapLongitude(true))
            .mergedBy((_, shards, merged) ->
                    merged.setGeoBounds(mergeBounds(EncodedPartial.readAll(shards, GeoBoundsPartial.parser()))))
            .writtenBy(out -> write(
                    out.result().getGeoBounds(), out.request().getGeoBounds().getWrapLongitude(), out.json()));

    static final Metric CENTROID = Metric.of(
                    "geo_centroid", EXAMPLE, Input.POINTS.members(), Aggregation.Builder::getGeoCentroidBuilder)
            .mergedBy((_, shards, merged) -> merged.setGeoCentroid(mergeCentroids(shards)))
            .writtenBy(out -> write(out.result().getGeoCentroid(), out.json()));

    private GeoMetrics() {}

    static GeoBoundsPartial mergeBounds(List<GeoBoundsPartial> partials) {
        return GeoBoundsPartial.newBuilder()
                .setTop(merge(partials, GeoBoundsPartial::getTop, Math::max, Double.NEGATIVE_INFINITY))
                .setBottom(merge(partials, GeoBoundsPartial::getBottom, Math::min, Double.POSITIVE_INFINITY))
                .setWestLeft(merge(partials, GeoBoundsPartial::getWestLeft, Math::min, Double.POSITIVE_INFINITY))
                .setWestRight(merge(partials, GeoBoundsPartial::getWestRight, Math::max, Double.NEGATIVE_INFINITY))
                .setEastLeft(merge(partials, GeoBoundsPartial::getEastLeft, Math::min, Double.POSITIVE_INFINITY))
                .setEastRight(merge(partials, GeoBoundsPartial::getEastRight, Math::max, Double.NEGATIVE_INFINITY))
                .build();
    }

    private static double merge(
            List<GeoBoundsPartial> partials,
            ToDoubleFunction<GeoBoundsPartial> side,
            DoubleBinaryOperator better,
            double none) {
        return partials.stream().mapToDouble(side).reduce(none, better);
    }

    static GeoCentroidPartial mergeCentroids(List<EncodedPartial> partials) {
        long count = 0;
        double latitudes = 0;
        double longitudes = 0;
        for (GeoCentroidPartial shard : EncodedPartial.readAll(partials, GeoCentroidPartial.parser())) {
            count += shard.getCount();
            latitudes += shard.getCount() * shard.getLatitude();
            longitudes += shard.getCount() * shard.getLongitude();
        }
        return count == 0
                ? GeoCentroidPartial.getDefaultInstance()
                : GeoCentroidPartial.newBuilder()
                        .setCount(count)
                        .setLatitude(latitudes / count)
                        .setLongitude(longitudes / count)
                        .build();
    }

    /** @param wrap whether the box crosses the date line if it is smaller then */
    static void write(GeoBoundsPartial bounds, boolean wrap, JsonGenerator json) {
        if (bounds.getTop() < bounds.getBottom()) {
            return;
        }
        boolean hasWest = bounds.getWestLeft() <= bounds.getWestRight();
        boolean hasEast = bounds.getEastLeft() <= bounds.getEastRight();
        double width = bounds.getEastRight() - bounds.getWestLeft();
        double wrappedWidth = 360 - bounds.getEastLeft() + bounds.getWestRight();
        boolean crossesDateLine = hasWest && hasEast && wrap && width > wrappedWidth;
        json.writeObjectPropertyStart("bounds");
        point(
                "top_left",
                bounds.getTop(),
                hasWest && !crossesDateLine ? bounds.getWestLeft() : bounds.getEastLeft(),
                json);
        point(
                "bottom_right",
                bounds.getBottom(),
                hasEast && !crossesDateLine ? bounds.getEastRight() : bounds.getWestRight(),
                json);
        json.writeEndObject();
    }

    static void write(GeoCentroidPartial centroid, JsonGenerator json) {
        if (centroid.getCount() > 0) {
            point("location", centroid.getLatitude(), centroid.getLongitude(), json);
        }
        json.writeNumberProperty("count", centroid.getCount());
    }

    private static void point(String name, double latitude, double longitude, JsonGenerator json) {
        json.writeObjectPropertyStart(name);
        json.writeNumberProperty("lat", latitude);
        json.writeNumberProperty("lon", longitude);
        json.writeEndObject();
    }
}
