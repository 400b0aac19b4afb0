package io.diagon.dsl.reduce;

import io.diagon.protocol.aggregation.GeoBoundsPartial;
import io.diagon.protocol.aggregation.GeoCentroidPartial;
import io.diagon.protocol.aggregation.GeoGrid;
import io.diagon.protocol.aggregation.PartialAggregation;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import tools.jackson.core.JsonGenerator;

/** Merges and writes {@code geo_bounds} and {@code geo_centroid}, and writes the cells of grids. */
final class GeoMetrics {
    private static final String GEOHASH_DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";
    /** The bits of x and of y in the key of a tile. */
    private static final int TILE_BITS = 29;

    private GeoMetrics() {}

    static GeoBoundsPartial mergeBounds(List<PartialAggregation> partials) {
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
            List<PartialAggregation> partials,
            ToDoubleFunction<GeoBoundsPartial> side,
            DoubleBinaryOperator better,
            double none) {
        return partials.stream()
                .map(PartialAggregation::getGeoBounds)
                .mapToDouble(side)
                .reduce(none, better);
    }

    static GeoCentroidPartial mergeCentroids(List<PartialAggregation> partials) {
        long count = 0;
        double latitudes = 0;
        double longitudes = 0;
        for (PartialAggregation partial : partials) {
            GeoCentroidPartial shard = partial.getGeoCentroid();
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

    /** Returns the name of a cell: a geohash, or {@code zoom/x/y}. */
    static String cell(GeoGrid grid, long key) {
        if (grid.getTiles()) {
            long mask = (1L << TILE_BITS) - 1;
            return grid.getPrecision() + "/" + (key >>> TILE_BITS & mask) + "/" + (key & mask);
        }
        char[] geohash = new char[grid.getPrecision()];
        long bits = key >>> 4;
        for (int i = geohash.length - 1; i >= 0; i--) {
            geohash[i] = GEOHASH_DIGITS.charAt((int) (bits & 31));
            bits >>>= 5;
        }
        return new String(geohash);
    }
}
