package io.diagon.coordinator.api.search;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.search.SourceFiltering;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.Suggestion;
import io.diagon.dsl.format.FieldValueWriter;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.FetchedHits;
import io.diagon.protocol.search.HighlightedField;
import io.diagon.protocol.search.InnerHits;
import io.diagon.protocol.search.NestedIdentity;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.SortValue;
import io.diagon.protocol.search.TopHits;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.SerializedString;

/** Writes the hits of a search, or the hits within these. */
final class HitWriter {
    // Every hit has these names, so they are encoded once.
    private static final SerializableString INDEX = new SerializedString("_index");
    private static final SerializableString ID = new SerializedString("_id");
    private static final SerializableString SCORE = new SerializedString("_score");
    private static final SerializableString SOURCE = new SerializedString("_source");
    private static final SerializableString SORT = new SerializedString("sort");

    private final FetchSpec fetch;
    private final JsonGenerator json;
    private final SearchResponseWriter.Style style;
    private final SortValueWriter sortValues;
    private final FieldValueWriter fieldValues;
    private final @Nullable SourceFiltering filtering;
    private final List<HitWriter> innerHits = new ArrayList<>();

    HitWriter(SearchBody body, SearchResponseWriter.Style style, JsonGenerator json) {
        this(
                body.getFetch(),
                body.getShard().getSortList(),
                body.hasSource() ? new SourceFiltering(body.getSource()) : null,
                style,
                json);
    }

    /** For hits within hits or buckets, whose sources the shards have filtered. */
    HitWriter(InnerHits hits, SearchResponseWriter.Style style, JsonGenerator json) {
        this(hits.getFetch(), hits.getSortList(), null, style, json);
    }

    private HitWriter(
            FetchSpec fetch,
            List<SortField> sort,
            @Nullable SourceFiltering filtering,
            SearchResponseWriter.Style style,
            JsonGenerator json) {
        this.fetch = fetch;
        this.json = json;
        this.style = style;
        this.sortValues = new SortValueWriter(sort, json);
        this.fieldValues = new FieldValueWriter(json);
        this.filtering = filtering;
        for (InnerHits hits : fetch.getInnerHitsList()) {
            innerHits.add(new HitWriter(hits, style, json));
        }
    }

    /** Writes the elements of an array. */
    void writeAll(List<SearchHit> hits) {
        if ((filtering == null || fetch.hasSourceFilter()) && PlainHits.canWrite(fetch, sortValues.fields, json)) {
            new PlainHits(fetch.getSource(), sortValues.fields.size(), json).write(hits, this::write);
        } else {
            hits.forEach(this::write);
        }
    }

    void write(SearchHit hit) {
        write(
                hit.document(),
                hit.shardResult().shard().id().getIndexName(),
                hit.score(),
                hit.sortKey(),
                hit.shardResult().response().getTopHits(),
                hit);
    }

    /**
     * Writes the hits within a hit or a bucket.
     *
     * @param index of the hits; empty: each hit has its own
     * @param from how many hits are left out
     * @param size how many are written at most
     */
    void write(FetchedHits hits, String index, int from, int size) {
        TopHits top = hits.getTopHits();
        json.writeObjectPropertyStart("hits");
        SearchResponseWriter.writeTotal(top.getTotalHits(), false, style.totalAsInteger(), json);
        SearchResponseWriter.writeScore(top.hasMaxScore() ? top.getMaxScore() : Float.NaN, json.writeName("max_score"));
        json.writeArrayPropertyStart("hits");
        for (int i = from; i < Math.min(hits.getDocumentsCount(), from + size); i++) {
            FetchedDocument document = hits.getDocuments(i);
            write(
                    document,
                    index.isEmpty() ? document.getIndexName() : index,
                    i < top.getScoresCount() ? top.getScores(i) : Float.NaN,
                    i < top.getSortKeysCount() ? top.getSortKeys(i) : null,
                    top,
                    null);
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /**
     * @param top the hits that the sort key comes from
     * @param hit null for a hit within a hit or a bucket
     */
    private void write(
            FetchedDocument document,
            String index,
            float score,
            @Nullable SortKey sortKey,
            TopHits top,
            @Nullable SearchHit hit) {

        json.writeStartObject();
        if (document.hasExplanation() && hit != null) {
            ShardId shard = hit.shardResult().shard().id();
            json.writeStringProperty("_shard", ShardKey.describe(shard));
            json.writeStringProperty("_node", hit.shardResult().node().getId());
        }
        json.writeName(INDEX).writeString(index);
        if (!fetch.getWithoutIds()) {
            json.writeName(ID).writeString(document.getId());
        }
        if (document.getNestedCount() > 0) {
            writeNested(document.getNestedList());
        }
        writeVersion(document);
        SearchResponseWriter.writeScore(score, json.writeName(SCORE));
        if (!document.getRouting().isEmpty() && !fetch.getWithoutIds()) {
            json.writeStringProperty("_routing", document.getRouting());
        }
        if (document.getIgnoredFieldsCount() > 0 && !fetch.getWithoutIds()) {
            JsonMembers.writeTexts(json, "_ignored", document.getIgnoredFieldsList());
        }
        writeSource(document.getSource(), fetch.hasSourceFilter() || (hit != null && hit.isEdited()));
        fieldValues.write(document.getFieldsList());
        writeHighlights(document);
        if (sortKey != null) {
            sortValues.write(sortKey, top);
        }
        writeMatchedQueries(document);
        if (document.hasExplanation()) {
            json.writeName("_explanation");
            ExplanationWriter.write(document.getExplanation(), json);
        }
        writeInnerHits(document, index, hit == null ? List.of() : hit.group());
        json.writeEndObject();
    }

    private void writeMatchedQueries(FetchedDocument document) {
        List<String> names = document.getMatchedQueriesList();
        if (names.isEmpty()) {
            return;
        }
        if (!fetch.getNamedQueryScores()) {
            JsonMembers.writeTexts(json, "matched_queries", names);
            return;
        }
        json.writeObjectPropertyStart("matched_queries");
        for (int i = 0; i < names.size(); i++) {
            json.writeNumberProperty(names.get(i), document.getMatchedQueryScores(i));
        }
        json.writeEndObject();
    }

    /** Writes the place of a nested document in its document. */
    private void writeNested(List<NestedIdentity> identities) {
        for (NestedIdentity identity : identities) {
            json.writeObjectPropertyStart("_nested");
            json.writeStringProperty("field", identity.getField());
            json.writeNumberProperty("offset", identity.getOffset());
        }
        identities.forEach(identity -> json.writeEndObject());
    }

    private void writeInnerHits(FetchedDocument document, String index, List<SearchResponse> group) {
        if (group.isEmpty()
                && (innerHits.isEmpty() || document.getInnerHitsList().stream().noneMatch(FetchedHits::hasTopHits))) {
            return;
        }
        json.writeObjectPropertyStart("inner_hits");
        for (int i = 0; i < document.getInnerHitsCount(); i++) {
            FetchedHits hits = document.getInnerHits(i);
            if (hits.hasTopHits()) {
                json.writeObjectPropertyStart(fetch.getInnerHits(i).getName());
                innerHits.get(i).write(hits, index, 0, hits.getDocumentsCount());
                json.writeEndObject();
            }
        }
        for (SearchResponse response : group) {
            SearchBody body = response.plan().body();
            json.writeObjectPropertyStart(body.getName());
            SearchResponseWriter.writeHits(response, style, new HitWriter(body, style, json), json);
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    void write(Suggestion suggestion) {
        FetchedDocument document = suggestion.option().getDocument();
        json.writeStartObject();
        json.writeStringProperty("text", suggestion.option().getText());
        json.writeStringProperty("_index", suggestion.index());
        json.writeStringProperty("_id", document.getId());
        writeVersion(document);
        JsonMembers.writeIfAny(json, "_routing", document.getRouting());
        json.writeNumberProperty("_score", suggestion.option().getScore());
        writeSource(document.getSource(), false);
        if (suggestion.option().getContextsCount() > 0) {
            json.writeObjectPropertyStart("contexts");
            suggestion
                    .option()
                    .getContextsList()
                    .forEach(context -> JsonMembers.writeTexts(json, context.getName(), context.getValuesList()));
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private void writeVersion(FetchedDocument document) {
        if (fetch.getVersion()) {
            json.writeNumberProperty("_version", document.getVersion());
        }
        if (fetch.getSeqNoAndPrimaryTerm()) {
            json.writeNumberProperty("_seq_no", document.getSeqNo());
            json.writeNumberProperty("_primary_term", document.getPrimaryTerm());
        }
    }

    private void writeSource(ByteString source, boolean isFiltered) {
        if (fetch.getSource() && !source.isEmpty()) {
            RawJson.write(json.writeName(SOURCE), filtering == null || isFiltered ? source : filtering.apply(source));
        }
    }

    private void writeHighlights(FetchedDocument document) {
        if (document.getHighlightsCount() == 0) {
            return;
        }
        json.writeObjectPropertyStart("highlight");
        for (HighlightedField field : document.getHighlightsList()) {
            JsonMembers.writeTexts(json, field.getField(), field.getFragmentsList());
        }
        json.writeEndObject();
    }

    /** Writes {@code sort}: the sort values of a hit, in the format that {@code search_after} accepts. */
    private static final class SortValueWriter {
        private final List<SortField> fields;
        /** A field can have different types in different indices. */
        private final Map<List<ValueFormat>, List<ValueFormatter>> texts = new HashMap<>();

        private final JsonGenerator json;

        SortValueWriter(List<SortField> fields, JsonGenerator json) {
            this.fields = fields;
            this.json = json;
        }

        /**
         * @param key may have more values than the sort of the user
         * @param hits the hits of the shard that the key comes from
         */
        void write(SortKey key, TopHits hits) {
            if (fields.isEmpty()) {
                return;
            }
            json.writeName(SORT).writeStartArray();
            for (int i = 0; i < Math.min(fields.size(), key.getValuesCount()); i++) {
                writeValue(key.getValues(i), i, hits);
            }
            json.writeEndArray();
        }

        private ValueFormatter text(int field, TopHits hits) {
            return texts.computeIfAbsent(hits.getSortFormatsList(), _ -> formats(hits))
                    .get(field);
        }

        private List<ValueFormatter> formats(TopHits hits) {
            List<ValueFormatter> formats = new ArrayList<>();
            for (int i = 0; i < fields.size(); i++) {
                ValueFormat format =
                        i < hits.getSortFormatsCount() ? hits.getSortFormats(i) : ValueFormat.getDefaultInstance();
                formats.add(new ValueFormatter(format, fields.get(i).getFormat(), ZoneOffset.UTC));
            }
            return formats;
        }

        private void writeValue(SortValue value, int field, TopHits hits) {
            switch (value.getKindCase()) {
                case LONG_VALUE -> {
                    if (fields.get(field).getFormat().isEmpty()) {
                        json.writeNumber(value.getLongValue());
                    } else {
                        json.writeString(text(field, hits).text(value.getLongValue()));
                    }
                }
                case DOUBLE_VALUE -> json.writeNumber(value.getDoubleValue());
                case STRING_VALUE ->
                    json.writeString(
                            text(field, hits).text(value.getStringValue().toByteArray()));
                case UNSIGNED_LONG_VALUE -> json.writeNumber(Long.toUnsignedString(value.getUnsignedLongValue()));
                case SCORE -> json.writeNumber(value.getScore());
                case NULL_VALUE, KIND_NOT_SET -> json.writeNull();
            }
        }
    }
}
