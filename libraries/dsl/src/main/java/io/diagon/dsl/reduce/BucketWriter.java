package io.diagon.dsl.reduce;

import static io.diagon.dsl.json.JsonMembers.writeIfAny;
import static io.diagon.dsl.json.JsonMembers.writeObjects;

import io.diagon.dsl.format.ValueFormatter;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.FiltersAggregation;
import io.diagon.protocol.aggregation.FiltersPartial;
import io.diagon.protocol.aggregation.HistogramPartial;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.RangeAggregation;
import io.diagon.protocol.aggregation.RangePartial;
import io.diagon.protocol.aggregation.TermsPartial;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes the buckets of bucket aggregations: as an array, or as an object if the request has {@code keyed}. */
final class BucketWriter {
    private final JsonGenerator json;
    private final AggregationWriter aggregations;

    BucketWriter(JsonGenerator json, AggregationWriter aggregations) {
        this.json = json;
        this.aggregations = aggregations;
    }

    void terms(Aggregation aggregation, PartialAggregation partial) {
        TermsPartial terms = partial.getTerms();
        BucketKeys keys = new BucketKeys(aggregation, partial);
        boolean isSignificant = TermsKind.of(aggregation.getTerms()).isSignificant();
        boolean isGrid = TermsKind.of(aggregation.getTerms()).isGrid();
        if (isSignificant) {
            json.writeNumberProperty("doc_count", terms.getDocCount());
            json.writeNumberProperty("bg_count", terms.getBackgroundDocCount());
        } else if (TermsKind.of(aggregation.getTerms()).countsOthers()) {
            json.writeNumberProperty("doc_count_error_upper_bound", terms.getDocCountErrorUpperBound());
            json.writeNumberProperty("sum_other_doc_count", terms.getSumOtherDocCount());
        }
        writeObjects(json, "buckets", terms.getBucketsList(), bucket -> {
            if (bucket.getCompositeKeyCount() > 0) {
                keys.composite().writeArray(bucket.getCompositeKeyList(), json);
            } else if (isGrid) {
                json.writeStringProperty("key", keys.term(bucket));
            } else {
                writeKey(bucket, keys.formatter());
            }
            json.writeNumberProperty("doc_count", bucket.getDocCount());
            if (isSignificant) {
                json.writeNumberProperty("score", bucket.getScore());
                json.writeNumberProperty("bg_count", bucket.getBackgroundDocCount());
            }
            if (aggregation.getTerms().getShowTermDocCountError()) {
                json.writeNumberProperty("doc_count_error_upper_bound", bucket.getDocCountError());
            }
            aggregations.write(aggregation.getSubAggregationsList(), bucket.getSubAggregationsList());
        });
    }

    void composite(Aggregation aggregation, PartialAggregation partial) {
        TermsPartial composite = partial.getTerms();
        CompositeKeys keys = new CompositeKeys(aggregation, composite);
        if (composite.getAfterKeyCount() > 0) {
            // Base64 stays as it was indexed, so the next page begins exactly behind it, also on a node of 1.0.
            TermsPartial.Builder exact = TermsPartial.newBuilder();
            composite
                    .getFormatsList()
                    .forEach(format -> exact.addFormats(format.toBuilder().clearIsBase64()));
            new CompositeKeys(aggregation, exact.build()).writeObject("after_key", composite.getAfterKeyList(), json);
        }
        writeObjects(json, "buckets", composite.getBucketsList(), bucket -> {
            keys.writeObject("key", bucket.getCompositeKeyList(), json);
            json.writeNumberProperty("doc_count", bucket.getDocCount());
            aggregations.write(aggregation.getSubAggregationsList(), bucket.getSubAggregationsList());
        });
    }

    private void writeKey(TermsPartial.Bucket bucket, ValueFormatter formatter) {
        switch (bucket.getKeyCase()) {
            case STRING_KEY ->
                json.writeStringProperty(
                        "key", formatter.text(bucket.getStringKey().toByteArray()));
            case LONG_KEY -> {
                json.writeNumberProperty("key", bucket.getLongKey());
                if (formatter.hasStringForm()) {
                    json.writeStringProperty("key_as_string", formatter.text(bucket.getLongKey()));
                }
            }
            case DOUBLE_KEY -> writeNumber("key", bucket.getDoubleKey(), formatter);
            case UNSIGNED_LONG_KEY -> {
                json.writeName("key");
                json.writeNumber(Long.toUnsignedString(bucket.getUnsignedLongKey()));
            }
            case KEY_NOT_SET -> json.writeStringProperty("key", "");
        }
    }

    void histogram(Aggregation aggregation, PartialAggregation partial) {
        boolean keyed = aggregation.getHistogram().getKeyed()
                || aggregation.getDateHistogram().getKeyed();
        HistogramPartial histogram = partial.getHistogram();
        BucketKeys keys = new BucketKeys(aggregation, partial);
        boolean dates = !aggregation.hasHistogram();
        start(keyed);
        for (int i = 0; i < histogram.getDocCountsCount(); i++) {
            String text = keys.histogram(dates ? histogram.getLongKeys(i) : histogram.getKeys(i));
            startBucket(keyed ? text : null);
            if (keys.formatter().hasStringForm()) {
                json.writeStringProperty("key_as_string", text);
            }
            if (dates) {
                json.writeNumberProperty("key", histogram.getLongKeys(i));
            } else {
                json.writeNumberProperty("key", histogram.getKeys(i));
            }
            endBucket(aggregation, histogram.getDocCounts(i), histogram.getSubAggregationsList(), i);
        }
        end(keyed);
    }

    void autoHistogram(Aggregation aggregation, PartialAggregation partial) {
        HistogramPartial histogram = partial.getHistogram();
        if (aggregation.getAutoHistogram().getDate()) {
            histogram(aggregation, partial);
            json.writeStringProperty("interval", histogram.getInterval());
            return;
        }
        BucketKeys keys = new BucketKeys(aggregation, partial);
        start(false);
        for (int i = 0; i < histogram.getDocCountsCount(); i++) {
            startBucket(null);
            writeNumber("min", histogram.getMinimums(i), keys.formatter());
            writeNumber("key", histogram.getKeys(i), keys.formatter());
            writeNumber("max", histogram.getMaximums(i), keys.formatter());
            endBucket(aggregation, histogram.getDocCounts(i), histogram.getSubAggregationsList(), i);
        }
        end(false);
    }

    void ranges(Aggregation aggregation, PartialAggregation partial) {
        RangeAggregation request = aggregation.getRange();
        RangePartial ranges = partial.getRange();
        BucketKeys keys = new BucketKeys(aggregation, partial);
        start(request.getKeyed());
        for (int i = 0; i < ranges.getDocCountsCount(); i++) {
            double from = ranges.getFrom(i);
            double to = ranges.getTo(i);
            String key = keys.range(ranges, i);
            startBucket(request.getKeyed() ? key : null);
            if (!request.getKeyed()) {
                json.writeStringProperty("key", key);
            }
            if (request.getIp()) {
                RangeAggregation.Range requested = request.getRanges(ranges.getPositions(i));
                writeIfAny(json, "from", requested.getFromDate());
                writeIfAny(json, "to", requested.getToDate());
                endBucket(aggregation, ranges.getDocCounts(i), ranges.getSubAggregationsList(), i);
                continue;
            }
            if (!Double.isInfinite(from)) {
                writeNumber("from", from, keys.formatter());
            }
            if (!Double.isInfinite(to)) {
                writeNumber("to", to, keys.formatter());
            }
            endBucket(aggregation, ranges.getDocCounts(i), ranges.getSubAggregationsList(), i);
        }
        end(request.getKeyed());
    }

    void filters(Aggregation aggregation, PartialAggregation partial) {
        FiltersAggregation request = aggregation.getFilters();
        FiltersPartial filters = partial.getFilters();
        if (OrderPaths.hasOneBucket(aggregation)) {
            writeBucket(aggregation, filters.getDocCounts(0), filters.getSubAggregationsList(), 0);
            return;
        }
        boolean named = request.getKeysCount() > 0;
        BucketKeys keys = new BucketKeys(aggregation, partial);
        start(named);
        for (int i = 0; i < filters.getDocCountsCount(); i++) {
            startBucket(named ? keys.filter(filters.getPositions(i)) : null);
            endBucket(aggregation, filters.getDocCounts(i), filters.getSubAggregationsList(), i);
        }
        end(named);
    }

    private void writeNumber(String name, double value, ValueFormatter formatter) {
        json.writeNumberProperty(name, value);
        if (formatter.hasStringForm()) {
            json.writeStringProperty(name + "_as_string", formatter.text(value));
        }
    }

    private void start(boolean keyed) {
        if (keyed) {
            json.writeObjectPropertyStart("buckets");
        } else {
            json.writeArrayPropertyStart("buckets");
        }
    }

    private void startBucket(@Nullable String name) {
        if (name != null) {
            json.writeName(name);
        }
        json.writeStartObject();
    }

    private void endBucket(Aggregation aggregation, long docCount, List<PartialAggregation> partials, int bucket) {
        writeBucket(aggregation, docCount, partials, bucket);
        json.writeEndObject();
    }

    /** @param partials the sub-aggregations of all buckets, bucket by bucket */
    private void writeBucket(Aggregation aggregation, long docCount, List<PartialAggregation> partials, int bucket) {
        json.writeNumberProperty("doc_count", docCount);
        aggregations.write(
                aggregation.getSubAggregationsList(), AggregationReducer.ofBucket(aggregation, partials, bucket));
    }

    private void end(boolean keyed) {
        if (keyed) {
            json.writeEndObject();
        } else {
            json.writeEndArray();
        }
    }
}
