package io.diagon.coordinator.api.transforms;

import com.google.common.hash.Hashing;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.write.WriteOperation;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** Tells how a transform or a rollup turns documents into groups, and groups into documents. Immutable. */
sealed interface Pivot permits Transform, Rollup {
    /** As in OpenSearch. */
    int MAX_PAGE_SIZE = 10_000;

    /** Its members of the job, with their defaults. Only {@code page_size} may change. */
    Json json();

    List<Dimension> dimensions();

    /** Selects the documents. */
    Json query();

    /** The aggregations within each group. */
    Json metrics();

    /** The body that creates the target. */
    Json targetDefinition(SourceFields fields);

    /** Fails with status 400 if the documents do not fit into an index that exists. */
    void checkTarget(IndexMetadata target);

    /**
     * A repetition gives the same id.
     *
     * @param sources of the group. A rollup has one
     */
    WriteOperation.Builder toDocument(
            Group group, String jobId, List<SearchRequest.Target> sources, SourceFields fields);

    /** A bucket of the composite aggregation, as a response has it and as the shards have merged it. */
    record Group(Json bucket, List<PartialAggregation> metrics) {
        Json key() {
            return bucket.required("key");
        }

        Json count() {
            return bucket.required("doc_count");
        }

        /** @param origin tells apart the groups with the same key */
        String id(String origin) {
            byte[] hash = Hashing.sha256()
                    .hashBytes(Json.array(List.of(Json.of(origin), key()))
                            .toBytes()
                            .toByteArray())
                    .asBytes();
            return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(hash, 15));
        }
    }

    default String source() {
        return json().required("source_index").asText();
    }

    default String target() {
        return json().required("target_index").asText();
    }

    default int pageSize() {
        return json().required("page_size")
                .asIntBetween(1, MAX_PAGE_SIZE, "[page_size] must be between [1] and [" + MAX_PAGE_SIZE + "]");
    }

    /** Reads a list that must not be empty. */
    static List<Dimension> dimensions(Json list) {
        List<Dimension> dimensions =
                list.asList().stream().map(Dimension::parse).toList();
        if (dimensions.isEmpty()
                || dimensions.stream().map(Dimension::target).distinct().count() < dimensions.size()) {
            throw list.invalid("a job needs dimensions, and each needs its own [target_field]");
        }
        return dimensions;
    }

    static Json toJson(List<Dimension> dimensions) {
        return Json.array(dimensions.stream()
                .map(each -> each.json().under(each.type().label()))
                .toList());
    }

    /** A date field takes no number with an exponent. */
    static Json asMillis(Json number) {
        return number.isNumber() ? Json.of((long) number.asDouble()) : number;
    }
}
