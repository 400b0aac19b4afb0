package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.search.QueryPhase.ShardQueryResult;
import io.diagon.coordinator.core.search.ShardProfile;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.Profile;
import io.diagon.protocol.search.ProfiledPart;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

/** Writes where the shards of a search spent their time. */
final class ProfileWriter {
    private final JsonGenerator json;

    ProfileWriter(JsonGenerator json) {
        this.json = json;
    }

    void write(List<ShardProfile> shards) {
        json.writeObjectPropertyStart("profile");
        json.writeArrayPropertyStart("shards");
        shards.forEach(this::write);
        json.writeEndArray();
        json.writeEndObject();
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
        writeParts("query", profile.getQueriesList(), ProfileWriter::queryType);
        json.writeNumberProperty("rewrite_time", 0); // part of create_weight
        json.writeArrayPropertyStart("collector");
        json.writeStartObject();
        boolean hits = queried.response().getTopHits().getDocsCount() > 0;
        json.writeStringProperty("name", hits ? "TopHitsCollector" : "TotalHitCountCollector");
        json.writeStringProperty("reason", hits ? "search_top_hits" : "search_count");
        json.writeNumberProperty("time_in_nanos", profile.getCollectNanos());
        json.writeEndObject();
        json.writeEndArray();
        json.writeEndObject();
        json.writeEndArray();
        writeParts("aggregations", profile.getAggregationsList(), ProfileWriter::aggregationType);
        writeParts("fetch", shard.fetched(), ProfiledPart::getDescription);
        json.writeEndObject();
    }

    private void writeParts(String name, List<ProfiledPart> parts, Function<ProfiledPart, String> type) {
        json.writeArrayPropertyStart(name);
        for (ProfiledPart part : parts) {
            json.writeStartObject();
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
            json.writeEndObject();
            if (part.getDetailsCount() > 0) {
                json.writeObjectPropertyStart("debug");
                part.getDetailsList().forEach(this::writeDetail);
                json.writeEndObject();
            }
            if (part.getChildrenCount() > 0) {
                writeParts("children", part.getChildrenList(), type);
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void writeDetail(ProfiledPart.Detail detail) {
        if (detail.hasText()) {
            json.writeStringProperty(detail.getName(), detail.getText());
        } else {
            json.writeNumberProperty(detail.getName(), detail.getNumber());
        }
    }

    private static String queryType(ProfiledPart part) {
        return capitalized(Query.KindCase.forNumber(part.getKind())) + "Query";
    }

    /** OpenSearch's names, which depend on the values where two of its aggregators share a kind. */
    private static String aggregationType(ProfiledPart part) {
        Aggregation.KindCase kind = Aggregation.KindCase.forNumber(part.getKind());
        boolean strings = part.getDetailsList().stream()
                .anyMatch(detail -> detail.getText().equals("terms"));
        String name =
                switch (kind) {
                    case TERMS -> strings ? "GlobalOrdinalsStringTerms" : "NumericTerms";
                    case HISTOGRAM -> "NumericHistogram";
                    default -> capitalized(kind);
                };
        return name + "Aggregator";
    }

    private static String capitalized(Enum<?> kind) {
        return Arrays.stream(kind.name().split("_"))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
    }
}
