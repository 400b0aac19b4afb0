package io.diagon.dsl.mapping;

import static io.diagon.dsl.json.JsonMembers.writeIfAny;
import static io.diagon.dsl.json.JsonMembers.writeObjects;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.mapping.CompletionContext;
import io.diagon.text.LowerCase;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** The parameter {@code contexts} of completion fields. */
final class CompletionContexts {
    /** The engine has one byte for the number of a context. */
    private static final int MAX_CONTEXTS = 64;

    private static final int DEFAULT_PRECISION = 6;

    private CompletionContexts() {}

    static List<CompletionContext> parse(Json value) {
        if (value.isScalar()) {
            throw FieldParser.failure("expected a list or an entry of context mapping");
        }
        List<CompletionContext> contexts =
                value.asList().stream().map(CompletionContexts::parseOne).toList();
        if (contexts.isEmpty()) {
            throw FieldParser.failure("expected at least one context mapping");
        }
        if (contexts.size() > MAX_CONTEXTS) {
            throw FieldParser.failure("a completion field has at most [" + MAX_CONTEXTS + "] contexts");
        }
        return contexts;
    }

    private static CompletionContext parseOne(Json value) {
        Map<String, Json> members = new LinkedHashMap<>(value.members());
        String name = required(members.remove("name"), "name");
        String type = required(members.remove("type"), "type");
        CompletionContext.Builder context = CompletionContext.newBuilder().setName(name);
        switch (LowerCase.of(type)) {
            case "category" -> {}
            case "geo" -> {
                Json precision = members.remove("precision");
                context.setGeo(true).setPrecision(precision == null ? DEFAULT_PRECISION : precision(precision));
            }
            default -> throw FieldParser.failure("No context type for [" + type + "]");
        }
        Json path = members.remove("path");
        if (path != null) {
            context.setPath(path.asText());
        }
        members.forEach((key, other) -> {
            throw FieldParser.unsupported(name, key, other);
        });
        return context.build();
    }

    private static String required(@Nullable Json value, String name) {
        if (value == null) {
            throw FieldParser.failure("missing [" + name + "] in context mapping");
        }
        return value.asText();
    }

    /** Cells are at least as large as a distance, so that a query may return more, but never less. */
    private static int precision(Json value) {
        if (value.isNumber()) {
            int length = value.asInt();
            if (length < 0) {
                throw FieldParser.failure("[precision] must not be negative, got [" + length + "]");
            }
            return length;
        }
        double meters = GeoPoints.distance(value, 1);
        int length = GeoPoints.geohashLength(meters);
        return GeoPoints.cellMeters(length) < meters ? Math.max(1, length - 1) : length;
    }

    static void write(List<CompletionContext> contexts, JsonGenerator json) {
        if (contexts.isEmpty()) {
            return;
        }
        writeObjects(json, "contexts", contexts, context -> {
            json.writeStringProperty("name", context.getName());
            json.writeStringProperty("type", context.getGeo() ? "GEO" : "CATEGORY");
            if (context.getGeo()) {
                json.writeNumberProperty("precision", context.getPrecision());
            }
            writeIfAny(json, "path", context.getPath());
        });
    }
}
