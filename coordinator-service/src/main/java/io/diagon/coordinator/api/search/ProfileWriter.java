package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.search.model.ShardProfile;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.Profile;
import io.diagon.protocol.search.ProfiledPart;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;

/** Writes where the shards of a search spent their time. Types are the kinds of the engine's messages. */
final class ProfileWriter {
    private final JsonGenerator json;

    ProfileWriter(JsonGenerator json) {
        this.json = json;
    }

    void write(List<ShardProfile> shards) {
        JsonMembers.writeObject(json, "profile", () -> JsonMembers.writeArray(json, "shards", shards, this::write));
    }

    private void write(ShardProfile shard) {
        ShardQueryResult queried = shard.queried();
        ShardId id = queried.shard().id();
        Profile profile = queried.response().getProfile();
        json.writeStartObject();
        json.writeStringProperty(
                "id", "[%s][%s][%d]".formatted(queried.node().getId(), id.getIndexName(), id.getNumber()));
        json.writeArrayPropertyStart("searches");
        json.writeStartObject();
        writeParts("query", profile.getQueriesList(), ProfileWriter::queryType, false);
        json.writeNumberProperty("rewrite_time", 0); // part of create_weight; typed clients require the field
        json.writeArrayPropertyStart("collector");
        json.writeStartObject();
        String collector = profile.getCollector();
        json.writeStringProperty("name", collector);
        json.writeStringProperty("reason", collector.equals("count") ? "search_count" : "search_top_hits");
        json.writeNumberProperty("time_in_nanos", profile.getCollectNanos());
        json.writeEndObject();
        json.writeEndArray();
        json.writeEndObject();
        json.writeEndArray();
        writeParts("aggregations", profile.getAggregationsList(), ProfileWriter::aggregationType, true);
        writeParts("fetch", shard.fetched(), ProfiledPart::getDescription, false);
        json.writeEndObject();
    }

    private void writeParts(
            String name, List<ProfiledPart> parts, Function<ProfiledPart, String> type, boolean isAggregation) {
        JsonMembers.writeObjects(json, name, parts, part -> {
            json.writeStringProperty("type", type.apply(part));
            json.writeStringProperty("description", part.getDescription());
            json.writeNumberProperty(
                    "time_in_nanos",
                    part.getStepsList().stream()
                            .mapToLong(ProfiledPart.Step::getNanos)
                            .sum());
            json.writeObjectPropertyStart("breakdown");
            for (ProfiledPart.Step step : part.getStepsList()) {
                json.writeNumberProperty(step.getName(), step.getNanos());
                json.writeNumberProperty(step.getName() + "_count", step.getCount());
            }
            if (isAggregation) {
                // No shard reduces, as in OpenSearch. Typed clients require the fields.
                json.writeNumberProperty("reduce", 0).writeNumberProperty("reduce_count", 0);
            }
            json.writeEndObject();
            if (part.getBuckets() > 0) {
                JsonMembers.writeObject(
                        json, "debug", () -> json.writeNumberProperty("total_buckets", part.getBuckets()));
            }
            if (part.getChildrenCount() > 0) {
                writeParts("children", part.getChildrenList(), type, isAggregation);
            }
        });
    }

    private static String queryType(ProfiledPart part) {
        return LowerCase.of(Query.KindCase.forNumber(part.getKind()).name());
    }

    private static String aggregationType(ProfiledPart part) {
        return LowerCase.of(Aggregation.KindCase.forNumber(part.getKind()).name());
    }
}
