package io.diagon.dsl.search;

import io.diagon.cluster.FeatureLevels;
import io.diagon.dsl.FieldCatalog.UnmappedType;
import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.GeoDistance;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.search.NestedSort;
import io.diagon.protocol.search.SortField;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Parses {@code sort}. */
public final class SortParser {
    private SortParser() {}

    /** Returns an empty list if hits are sorted by descending score only, the default of the shards. */
    static List<SortField> parse(Json sort, QueryContext context) {
        List<SortField> fields = new ArrayList<>();
        for (Json element : sort.asList()) {
            if (element.isString()) {
                fields.add(key(element.text()).build());
            } else if (element.isObject()) {
                for (Map.Entry<String, Json> member : element.members().entrySet()) {
                    fields.add(
                            switch (member.getKey()) {
                                case "_geo_distance", "_geoDistance" -> distance(member.getValue(), context);
                                case "_script" -> script(member.getValue(), context);
                                case "_udf" -> udf(member.getValue(), context);
                                default -> field(member.getKey(), member.getValue(), context);
                            });
                }
            } else {
                throw element.invalid(
                        "malformed sort format, within the sort array, an object, or an actual string are allowed");
            }
        }
        return withoutDefault(fields);
    }

    private static List<SortField> withoutDefault(List<SortField> fields) {
        boolean scoreOnly = fields.size() == 1
                && fields.get(0).getKeyCase() == SortField.KeyCase.SCORE
                && fields.get(0).getDescending();
        return scoreOnly ? List.of() : fields;
    }

    private static SortField.Builder key(String name) {
        SortField.Builder field = SortField.newBuilder();
        return switch (name) {
            case "_score" -> field.setScore(true).setDescending(true);
            case "_doc" -> field.setDoc(true);
            case "_shard_doc" -> field.setShardDoc(true);
            default -> field.setField(name);
        };
    }

    private static SortField field(String name, Json options, QueryContext context) {
        SortField.Builder field = key(name);
        if (options.isString()) {
            return field.setDescending(descending(options.text())).build();
        }
        if (!options.isObject()) {
            throw options.malformed("[field_sort] malformed, expected an object or an order for [" + name + "]");
        }
        options.members().forEach((key, value) -> {
            switch (key) {
                case "order" -> field.setDescending(descending(value.asText()));
                case "mode" -> field.setMode(mode(value));
                case "missing" -> missing(value, field);
                case "unmapped_type" -> field.setUnmappedType(value.asText());
                case "format" -> {
                    context.fields().checkFormat(name, value, UnmappedType.NONE);
                    field.setFormat(value.asText());
                }
                case "numeric_type" -> field.setNumericType(numericType(value));
                case "nested", "nested_path", "nested_filter" -> {} // read below
                default -> throw value.malformed("[field_sort] unknown field [" + key + "]");
            }
        });
        readNested(options, field, context);
        return field.build();
    }

    private static SortField script(Json options, QueryContext context) {
        options.allowOnly("_script", "script", "type", "order", "mode", "nested", "nested_path", "nested_filter");
        Json type = options.required("type");
        SortField.Builder field = byScript(
                options,
                context.script(
                        options.required("script"),
                        switch (LowerCase.of(type.asText())) {
                            case "number" -> Script.Context.NUMBER_SORT;
                            case "string" -> Script.Context.STRING_SORT;
                            default -> throw type.invalid("Unknown ScriptSortType [" + type.text() + "]");
                        }));
        options.find("mode").ifPresent(mode -> field.setMode(mode(mode)));
        readNested(options, field, context);
        if (field.hasNested()) {
            FeatureLevels.requireReached(context.state().featureLevel(), FeatureLevels.VERSION_1_1, "_script.nested");
        }
        return field.build();
    }

    private static void readNested(Json options, SortField.Builder field, QueryContext context) {
        options.find("nested").ifPresent(value -> field.setNested(nested(value, context)));
        options.find("nested_path").ifPresent(path -> field.getNestedBuilder().setPath(path.asText()));
        options.find("nested_filter")
                .ifPresent(query -> field.getNestedBuilder().setFilter(QueryParser.parseNested(query, context)));
        if (field.hasNested() && field.getMode() == SortField.Mode.MEDIAN) {
            throw options.invalid("Unsupported sort mode: MEDIAN");
        }
    }

    private static SortField udf(Json options, QueryContext context) {
        options.allowOnly("_udf", "name", "parameters", "order");
        return byScript(options, context.udf(options, Script.Context.NUMBER_SORT))
                .build();
    }

    private static SortField.Builder byScript(Json options, Script script) {
        Json order = options.members().get("order");
        return SortField.newBuilder().setScript(script).setDescending(order != null && descending(order.asText()));
    }

    /**
     * Parses {@code _geo_distance}. The member without a known name is the field, with the points that distances are
     * measured from.
     */
    private static SortField distance(Json options, QueryContext context) {
        SortField.Builder field = SortField.newBuilder();
        GeoDistance.Builder distance = field.getDistanceBuilder().setUnitMeters(1);
        boolean coerce = options.members().containsKey("validation_method")
                && !options.members().get("validation_method").asText().equalsIgnoreCase("strict");
        options.members().forEach((key, value) -> {
            switch (key) {
                case "order" -> field.setDescending(descending(value.asText()));
                case "unit" -> distance.setUnitMeters(GeoPoints.unit(value));
                case "ignore_unmapped" -> field.setIgnoreUnmapped(value.asBoolean());
                case "distance_type" -> distance.setPlane(GeoPoints.isPlane(value));
                case "validation_method" -> {} // read above, because the points need it
                case "nested", "nested_path", "nested_filter" -> {} // read below
                case "mode" -> {
                    field.setMode(mode(value));
                    if (field.getMode() == SortField.Mode.SUM) {
                        throw value.invalid("sort_mode [sum] isn't supported for sorting by geo distance");
                    }
                }
                default -> {
                    if (value.isNumber() || value.isNull() || field.hasField()) {
                        throw value.malformed("[_geo_distance] does not support [" + key + "]");
                    }
                    field.setField(key);
                    GeoPoints.parseAll(value)
                            .forEach(point -> distance.addOrigins(GeoPoints.check(point, "_geo_distance", coerce)));
                }
            }
        });
        readNested(options, field, context);
        if (distance.getOriginsCount() == 0) {
            throw options.invalid("Geo distance sorting needs at least one point.");
        }
        // OpenSearch leaves this case to Lucene, which knows only arcs.
        if (distance.getOriginsCount() == 1
                && distance.getUnitMeters() == 1
                && !field.getDescending()
                && !field.hasNested()
                && (field.getMode() == SortField.Mode.MIN || field.getMode() == SortField.Mode.MODE_UNSPECIFIED)) {
            distance.clearPlane();
        }
        return field.build();
    }

    private static NestedSort nested(Json options, QueryContext context) {
        NestedSort.Builder nested = NestedSort.newBuilder();
        context.enterQuery(options); // limits the depth
        options.members().forEach((key, value) -> {
            switch (key) {
                case "path" -> nested.setPath(value.asText());
                case "filter" -> nested.setFilter(QueryParser.parseNested(value, context));
                case "max_children" -> nested.setMaxChildren(Math.max(0, value.asInt()));
                case "nested" -> {
                    nested.setNested(nested(value, context));
                    if (nested.getNested().hasMaxChildren()) {
                        throw value.error(
                                ErrorCode.QUERY_SHARD, "max_children is only supported on top level of nested sort");
                    }
                }
                default -> throw value.malformed("[nested_sort] unknown field [" + key + "]");
            }
        });
        context.leaveQuery();
        return nested.build();
    }

    private static boolean descending(String order) {
        return switch (LowerCase.of(order)) {
            case "asc" -> false;
            case "desc" -> true;
            default -> throw SearchException.invalid("Unknown SortOrder [" + order + "]");
        };
    }

    private static SortField.Mode mode(Json value) {
        return switch (LowerCase.of(value.asText())) {
            case "min" -> SortField.Mode.MIN;
            case "max" -> SortField.Mode.MAX;
            case "sum" -> SortField.Mode.SUM;
            case "avg" -> SortField.Mode.AVG;
            case "median" -> SortField.Mode.MEDIAN;
            default -> throw value.invalid("Unknown SortMode [" + value.asText() + "]");
        };
    }

    private static void missing(Json value, SortField.Builder field) {
        switch (value.asText()) {
            case "_first" -> field.setMissingFirst(true);
            case "_last" -> field.setMissingLast(true);
            default -> field.setMissingValue(value.asValue());
        }
    }

    private static String numericType(Json value) {
        String type = value.asText();
        if (!List.of("long", "double", "date", "date_nanos").contains(type)) {
            throw value.invalid(
                    "invalid value for [numeric_type], must be [long, double, date, date_nanos], got " + type);
        }
        return type;
    }
}
