package io.diagon.dsl.aggregation;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.BoundingBox;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.GeoBoundsAggregation;
import io.diagon.protocol.aggregation.GeoGrid;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.query.GeoQuery;

/** Parses {@code geohash_grid}, {@code geotile_grid}, {@code geo_bounds} and {@code geo_centroid}. */
final class GeoAggregations {
    private static final int DEFAULT_SIZE = 10_000;
    private static final int MAX_GEOHASH_LENGTH = 12;
    private static final int MAX_ZOOM = 29;

    private GeoAggregations() {}

    static void geohashGrid(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        grid("geohash_grid", name, body, aggregation, GeoGrid.newBuilder().setPrecision(5));
    }

    static void geotileGrid(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        grid(
                "geotile_grid",
                name,
                body,
                aggregation,
                GeoGrid.newBuilder().setTiles(true).setPrecision(7));
    }

    private static void grid(
            String type, String name, Json body, Aggregation.Builder aggregation, GeoGrid.Builder grid) {
        TermsAggregation.Builder terms = TermsAggregation.newBuilder()
                .setSize(DEFAULT_SIZE)
                .setMinDocCount(1)
                .addOrder(BucketOrderParser.order("_count", false))
                .addOrder(BucketOrderParser.order("_key", false));
        body.members().forEach((key, value) -> {
            switch (key) {
                case "precision" -> grid.setPrecision(grid.getTiles() ? zoom(value) : geohashLength(value));
                case "size" -> terms.setSize(AggregationParameters.positive(value, "size", name));
                case "shard_size" -> terms.setShardSize(AggregationParameters.positive(value, "shardSize", name));
                case "bounds" -> bounds(value, grid);
                default -> readSource(type, key, value, terms.getSourceBuilder());
            }
        });
        AggregationParameters.requireField(body, terms.getSourceBuilder());
        terms.setShardSize(TermsAggregations.shardSize(terms));
        aggregation.setTerms(terms.setGrid(grid));
    }

    static void bounds(Json value, GeoGrid.Builder grid) {
        BoundingBox box = BoundingBox.parse(value);
        if (box.isComplete()) {
            grid.setBounds(GeoQuery.Box.newBuilder()
                    .setTop(box.top())
                    .setLeft(box.left())
                    .setBottom(box.bottom())
                    .setRight(box.right()));
        }
    }

    private static int geohashLength(Json value) {
        int length = GeoPoints.geohashLength(value);
        if (length < 1 || length > MAX_GEOHASH_LENGTH) {
            boolean isDistance = value.isString() && !value.asText().matches("[+-]?\\d+");
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    isDistance
                            ? "precision too high [" + value.asText() + "]"
                            : "Invalid geohash aggregation precision of " + length + ". Must be between 1 and "
                                    + MAX_GEOHASH_LENGTH + ".");
        }
        return length;
    }

    static int zoom(Json value) {
        int zoom = value.asInt();
        if (zoom < 0 || zoom > MAX_ZOOM) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Invalid geotile_grid precision of " + zoom + ". Must be between 0 and " + MAX_ZOOM + ".");
        }
        return zoom;
    }

    static void bounds(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        GeoBoundsAggregation.Builder bounds = GeoBoundsAggregation.newBuilder().setWrapLongitude(true);
        body.members().forEach((key, value) -> {
            if (key.equals("wrap_longitude")) {
                bounds.setWrapLongitude(value.asBoolean());
            } else {
                readSource("geo_bounds", key, value, bounds.getSourceBuilder());
            }
        });
        AggregationParameters.requireField(body, bounds.getSourceBuilder());
        aggregation.setGeoBounds(bounds);
    }

    static void centroid(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        ValueSource.Builder source = ValueSource.newBuilder();
        body.members().forEach((key, value) -> readSource("geo_centroid", key, value, source));
        AggregationParameters.requireField(body, source);
        aggregation.setGeoCentroid(source);
    }

    private static void readSource(String type, String key, Json value, ValueSource.Builder source) {
        if (!AggregationParameters.readValueSource(key, value, source)) {
            throw AggregationParameters.unknownField(type, key, value);
        }
    }
}
