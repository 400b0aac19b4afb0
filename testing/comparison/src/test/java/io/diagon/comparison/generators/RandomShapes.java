package io.diagon.comparison.generators;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Draws shapes as GeoJSON, for documents and queries. Some cross the date line. */
final class RandomShapes extends RandomParts {
    RandomShapes(RandomSource random) {
        super(random);
    }

    Map<String, Object> shape() {
        double longitude = random.nextInt(5) == 0 ? random.nextDouble(172, 188) : random.nextDouble(-40, 40);
        return shape(longitude, random.nextDouble(-40, 40), Math.pow(10, random.nextDouble(-1, 1.2)), 1);
    }

    private Map<String, Object> shape(double longitude, double latitude, double size, int depth) {
        return switch (random.nextInt(depth > 0 ? 7 : 6)) {
            case 0 -> shape("point", position(Math.min(longitude, 179), latitude));
            case 1 -> shape("linestring", positions(2 + random.nextInt(4), longitude, latitude, size));
            case 2 -> shape("multipoint", positions(1 + random.nextInt(3), Math.min(longitude, 160), latitude, size));
            case 3 ->
                shape(
                        "envelope",
                        List.of(
                                position(Math.min(longitude, 179), latitude + size),
                                position(Math.min(longitude + size, 180), latitude)));
            case 4 ->
                shape(
                        "multipolygon",
                        List.of(
                                polygon(longitude, latitude, size, false),
                                polygon(longitude + 2.5 * size, latitude, size, false)));
            case 5 -> shape("polygon", polygon(longitude, latitude, size, random.nextBoolean()));
            default ->
                Map.of(
                        "type",
                        "geometrycollection",
                        "geometries",
                        List.of(
                                shape(longitude, latitude, size, depth - 1),
                                shape(longitude, latitude, size / 2, depth - 1)));
        };
    }

    private static Map<String, Object> shape(String type, Object coordinates) {
        return Map.of("type", type, "coordinates", coordinates);
    }

    private static List<Double> position(double longitude, double latitude) {
        return List.of(longitude, latitude);
    }

    private List<List<Double>> positions(int count, double longitude, double latitude, double size) {
        return IntStream.range(0, count)
                .mapToObj(i -> position(longitude + size * random.nextDouble(), latitude + size * random.nextDouble()))
                .toList();
    }

    /** A star around the center, so that its edges do not cross. */
    private List<List<List<Double>>> polygon(double longitude, double latitude, double size, boolean hasHole) {
        List<List<List<Double>>> rings = new ArrayList<>();
        rings.add(ring(longitude, latitude, size, 0.5));
        if (hasHole) {
            rings.add(ring(longitude, latitude, size / 5, 0.9).reversed());
        }
        return rings;
    }

    private List<List<Double>> ring(double longitude, double latitude, double size, double innermost) {
        int corners = 4 + random.nextInt(6);
        List<List<Double>> ring = new ArrayList<>();
        for (int i = 0; i < corners; i++) {
            double angle = 2 * Math.PI * i / corners;
            double radius = size * random.nextDouble(innermost, 1);
            ring.add(position(longitude + radius * Math.cos(angle), latitude + radius * Math.sin(angle)));
        }
        ring.add(ring.getFirst());
        return ring;
    }
}
