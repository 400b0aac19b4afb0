package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Shapes in all notations, and the queries on them. The expected answers are those of OpenSearch 3.8.0. */
class GeoShapeTest extends SharedClusterTest {
    private static final Map<String, String> SHAPES = new TreeMap<>(Map.of(
            "point", "\"POINT (5 5)\"",
            "line", "{\"type\": \"LineString\", \"coordinates\": [[0, 0], [5, 5], [10, 0]]}",
            "square", "\"POLYGON ((0 0, 10 0, 10 10, 0 10, 0 0))\"",
            "frame", "\"POLYGON ((0 0, 20 0, 20 20, 0 20, 0 0), (2 2, 18 2, 18 18, 2 18, 2 2))\"",
            "pacific",
                    "{\"type\": \"polygon\", \"coordinates\": [[[170, 0], [-170, 0], [-170, 10], "
                            + "[170, 10], [170, 0]]]}",
            "envelope", "{\"type\": \"envelope\", \"coordinates\": [[0, 10], [10, 0]]}",
            "points", "\"MULTIPOINT (5 5, 50 50)\"",
            "mixed", "\"GEOMETRYCOLLECTION (POINT (5 5), POLYGON ((0 0, 10 0, 10 10, 0 10, 0 0)))\""));

    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/shapes", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {"shape": {"type": "geo_shape"},
                  "left": {"type": "geo_shape", "orientation": "cw"}, "open": {"type": "geo_shape", "coerce": true},
                  "lenient": {"type": "geo_shape", "ignore_malformed": true}, "place": {"type": "geo_point"},
                  "flat": {"type": "geo_shape", "ignore_z_value": false}, "name": {"type": "keyword"}}}}""");
        for (Map.Entry<String, String> shape : SHAPES.entrySet()) {
            send("PUT", "/shapes/_doc/" + shape.getKey(), "{\"shape\": " + shape.getValue() + "}");
        }
        send("PUT", "/shapes/_doc/none?refresh=true", """
                {"lenient": "no shape", "place": [5, 5], "open": "POLYGON ((0 0, 1 0, 1 1))",
                 "left": "POLYGON ((-170 0, -170 10, 170 10, 170 0, -170 0))"}""");
    }

    private static List<String> found(String query) throws Exception {
        return Pattern.compile("\"_id\":\"(\\w+)\"")
                .matcher(send("GET", "/shapes/_search?size=20", "{\"query\": " + query + "}"))
                .results()
                .map((MatchResult match) -> match.group(1))
                .sorted()
                .toList();
    }

    private static List<String> related(String relation, String shape) throws Exception {
        return found(
                "{\"geo_shape\": {\"shape\": {\"relation\": \"" + relation + "\", \"shape\": \"" + shape + "\"}}}");
    }

    @Test
    void relationsToAPoint() throws Exception {
        assertThat(related("intersects", "POINT (5 5)"))
                .containsExactly("envelope", "line", "mixed", "point", "points", "square");
        assertThat(related("disjoint", "POINT (5 5)")).containsExactly("frame", "pacific");
        assertThat(related("within", "POINT (5 5)")).containsExactly("point");
        assertThat(related("contains", "POINT (5 5)"))
                .containsExactly("envelope", "line", "mixed", "point", "points", "square");
    }

    @Test
    void relationsToAPolygon() throws Exception {
        String polygon = "POLYGON ((1 1, 3 1, 3 3, 1 3, 1 1))";
        assertThat(related("intersects", polygon)).containsExactly("envelope", "frame", "line", "mixed", "square");
        assertThat(related("disjoint", polygon)).containsExactly("pacific", "point", "points");
        assertThat(related("contains", polygon)).containsExactly("envelope", "mixed", "square");
        assertThat(related("within", "BBOX (-1, 11, 11, -1)"))
                .containsExactly("envelope", "line", "mixed", "point", "square");
        // In the hole of the frame.
        assertThat(related("intersects", "POLYGON ((11 11, 12 11, 12 12, 11 11))"))
                .isEmpty();
    }

    @Test
    void shapesCrossTheDateLine() throws Exception {
        assertThat(related("intersects", "POINT (175 5)")).containsExactly("pacific");
        assertThat(related("contains", "BBOX (-175, -174, 3, 2)")).containsExactly("pacific");
        assertThat(related("intersects", "LINESTRING (175 5, 195 5)")).containsExactly("pacific");
        assertThat(found("{\"geo_shape\": {\"left\": {\"shape\": \"POINT (0 5)\"}}}"))
                .containsExactly("none");
    }

    @Test
    void otherQueriesOnShapes() throws Exception {
        assertThat(found("{\"geo_distance\": {\"distance\": \"10km\", \"shape\": [5, 5]}}"))
                .containsExactly("envelope", "line", "mixed", "point", "points", "square");
        assertThat(found("{\"geo_bounding_box\": {\"shape\": {\"wkt\": \"BBOX (172, -172, 3, 2)\"}}}"))
                .containsExactly("pacific");
        assertThat(found("{\"exists\": {\"field\": \"shape\"}}")).hasSize(SHAPES.size());
        assertThat(found("{\"exists\": {\"field\": \"lenient\"}}")).isEmpty();
        assertThat(found("{\"exists\": {\"field\": \"open\"}}")).containsExactly("none");
    }

    @Test
    void shapesSelectPoints() throws Exception {
        String query = "{\"geo_shape\": {\"place\": {\"shape\": \"%s\"}}}";
        assertThat(found(query.formatted("MULTIPOLYGON (((4 4, 6 4, 6 6, 4 6, 4 4)), ((8 8, 9 8, 9 9, 8 8)))")))
                .containsExactly("none");
        assertThat(found(query.formatted("GEOMETRYCOLLECTION (BBOX (0, 6, 6, 0), BBOX (6, 9, 9, 6))")))
                .isEmpty();
        assertThatThrownBy(() -> found(query.formatted("POINT (5 5)")))
                .hasMessageContaining("Field [place] does not support point queries");
    }

    @Test
    void theShapeOfTheQueryIsInADocument() throws Exception {
        assertThat(found("""
                {"geo_shape": {"shape": {"relation": "contains", "indexed_shape": {"index": "shapes", "id": "point"}}}}\
                """)).containsExactly("envelope", "line", "mixed", "point", "points", "square");
        assertThatThrownBy(() -> found("{\"geo_shape\": {\"shape\": {\"indexed_shape\": {\"id\": \"other\"}}}}"))
                .hasMessageContaining("Shape with ID [other] not found");
        assertThatThrownBy(() -> found(
                        "{\"geo_shape\": {\"shape\": {\"indexed_shape\": {\"id\": \"point\", \"path\": \"a.b\"}}}}"))
                .hasMessageContaining("Shape with name [point] found but missing a.b field");
    }

    @Test
    void invalidShapesAreRejected() {
        Map.of(
                        "shape\": \"POLYGON ((0 0, 10 10, 10 0, 0 10, 0 0))", "Unable to Tessellate shape",
                        "shape\": \"POLYGON ((0 0, 10 0, 10 10, 0 10))",
                                "first and last points of the linear ring must be the same",
                        "shape\": \"POLYGON ((0 0, 9 0, 9 9, 0 0), (20 1, 21 1, 21 2, 20 1))",
                                "Hole is not within polygon",
                        "shape\": \"BBOX (170, 200, 10, 0)",
                                "invalid longitude 200.0; must be between -180.0 and 180.0",
                        "shape\": \"CIRCLE (1 2 3)", "circle geometry is not supported",
                        "flat\": \"POINT (1 2 3)", "found Z value [3.0] but [ignore_z_value] parameter is [false]",
                        "shape\": \"POINT (1", "expected number but found: END-OF-STREAM")
                .forEach((member, reason) -> assertThatThrownBy(
                                () -> send("PUT", "/shapes/_doc/bad", "{\"" + member + "\"}"))
                        .hasMessageContaining("failed to parse field [")
                        .hasMessageContaining(reason));
        assertThatThrownBy(() -> send("PUT", "/shapes/_doc/bad", "{\"shape\": [\"POINT (1 2)\", \"POINT (3 4)\"]}"))
                .hasMessageContaining("only one value is allowed per field");
    }

    @Test
    void unsupportedUsesAreRejected() {
        Map.of(
                        "\"query\": {\"term\": {\"shape\": 1}}", "Geometry fields do not support exact searching",
                        "\"query\": {\"geo_polygon\": {\"shape\": {\"points\": [[1, 1], [3, 1], [3, 3]]}}}", "shape",
                        "\"query\": {\"geo_shape\": {\"name\": {\"shape\": \"POINT (1 2)\"}}}",
                                "unsupported type [keyword]",
                        "\"sort\": \"shape\"", "can't sort on geo_shape field",
                        "\"aggs\": {\"a\": {\"terms\": {\"field\": \"shape\"}}}",
                                "Field [shape] of type [geo_shape] is not supported for aggregation [terms]")
                .forEach((body, reason) -> assertThatThrownBy(() -> send("GET", "/shapes/_search", "{" + body + "}"))
                        .hasMessageContaining(reason));
    }

    @Test
    void mappingsAreReturnedAsTheyAreStored() throws Exception {
        assertThat(send("GET", "/shapes/_mapping", ""))
                .contains("\"left\":{\"type\":\"geo_shape\",\"orientation\":\"LEFT\"}")
                .contains("\"open\":{\"type\":\"geo_shape\",\"coerce\":true}")
                .contains("\"shape\":{\"type\":\"geo_shape\"}");
        assertThat(send("GET", "/shapes/_field_caps?fields=shape", ""))
                .contains("\"geo_shape\":{\"type\":\"geo_shape\",\"searchable\":true,\"aggregatable\":true}");
    }
}
