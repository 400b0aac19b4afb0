package io.diagon.dsl.aggregation;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.BucketOrders;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.BoundingBox;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.GeoGrid;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.query.GeoQuery;

/** The aggregations with a bucket for each cell of a grid. */
final class GeoAggregations {
    private static final int DEFAULT_SIZE = 10_000;
    private static final int MAX_ZOOM = 29;

    private static final Members<GeoGrid.Builder> BOUNDS = new Members<GeoGrid.Builder>()
            .optional(
                    "bounds",
                    MemberType.json("box", "{'top_left': '9,0', 'bottom_right': '0,30'}"),
                    (grid, box) -> bounds(box, grid));

    static final GeoGrid DEFAULT_TILES =
            GeoGrid.newBuilder().setTiles(true).setPrecision(7).build();
    static final Members<GeoGrid.Builder> TILES = BOUNDS.optional(
            "precision", MemberType.of("zoom", GeoAggregations::zoom, "3"), GeoGrid.Builder::setPrecision);

    static final AggregationType GEOTILE_GRID = grid("geotile_grid", TILES, DEFAULT_TILES);
    static final AggregationType GEOHASH_GRID = grid(
            "geohash_grid",
            BOUNDS.optional(
                    "precision",
                    MemberType.of("length or distance", GeoPoints::geohashLength, "2", "'500km'"),
                    GeoGrid.Builder::setPrecision),
            GeoGrid.newBuilder().setPrecision(5).build());

    static final AggregationType GEOHEX_GRID = grid(
            "geohex_grid",
            BOUNDS.optional(
                    "precision",
                    MemberType.of("resolution of H3", Json::asInt, "1")
                            .unless(
                                    value -> value.asInt() < 0 || value.asInt() > 15,
                                    ErrorCode.ILLEGAL_ARGUMENT,
                                    "Invalid precision of <value> . Must be between 0 and 15."),
                    GeoGrid.Builder::setPrecision),
            GeoGrid.newBuilder().setHexagons(true).setPrecision(5).build());

    private GeoAggregations() {}

    private static AggregationType grid(String name, Members<GeoGrid.Builder> cells, GeoGrid defaults) {
        return AggregationType.of(
                name,
                "{'field': 'place'}",
                Input.POINTS
                        .members(TermsAggregation.Builder::getSourceBuilder)
                        .with(TermsAggregations.SIZES)
                        .with(cells.within(TermsAggregation.Builder::getGridBuilder))
                        .then((terms, _, _) -> terms.setShardSize(TermsAggregations.shardSize(terms))),
                each -> TermsAggregations.mostFrequent(each, 1)
                        .setSize(DEFAULT_SIZE)
                        .addOrder(BucketOrders.order("_key", false))
                        .setGrid(defaults));
    }

    private static void bounds(Json value, GeoGrid.Builder grid) {
        BoundingBox box = BoundingBox.parse(value);
        if (box.isComplete()) {
            grid.setBounds(GeoQuery.Box.newBuilder()
                    .setTop(box.top())
                    .setLeft(box.left())
                    .setBottom(box.bottom())
                    .setRight(box.right()));
        }
    }

    private static int zoom(Json value) {
        return value.asIntBetween(
                0, MAX_ZOOM, "Invalid geotile_grid precision of <value>. Must be between 0 and " + MAX_ZOOM + ".");
    }
}
