package io.diagon.coordinator.api.document;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.admin.AnalyzeClient;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.index.FieldDeclarations;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.TermQuery;
import io.diagon.protocol.search.TermStatistics;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.RequestSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * Finds the terms of a document by analyzing its source again: term vectors are not stored. Their statistics are those
 * of the document's shard.
 */
@Component
final class TermVectors {
    private final ClusterStateWatcher watcher;
    private final AnalyzeClient analyzer;
    private final Searches searches;

    TermVectors(ClusterStateWatcher watcher, AnalyzeClient analyzer, Searches searches) {
        this.watcher = watcher;
        this.analyzer = analyzer;
        this.searches = searches;
    }

    /** The terms of one field, in ascending order. */
    static final class FieldTerms {
        private final SortedMap<String, List<AnalyzeResponse.Token>> terms;
        private final Map<String, TermStatistics.Term> statistics = new HashMap<>();
        private TermStatistics.Field field = TermStatistics.Field.getDefaultInstance();

        private final boolean hasPositions;
        private final boolean hasOffsets;

        FieldTerms(SortedMap<String, List<AnalyzeResponse.Token>> terms, boolean hasPositions, boolean hasOffsets) {
            this.hasPositions = hasPositions;
            this.hasOffsets = hasOffsets;
            this.terms = terms;
        }

        private void add(TermStatistics.Field part) {
            field = part;
            part.getTermsList().forEach(term -> statistics.put(term.getText().toStringUtf8(), term));
        }

        private TermStatistics.Term statistics(String term) {
            return statistics.getOrDefault(term, TermStatistics.Term.getDefaultInstance());
        }

        void write(String name, TermVectorOptions options, JsonGenerator json) {
            json.writeObjectPropertyStart(name);
            if (options.fieldStatistics()) {
                json.writeObjectPropertyStart("field_statistics");
                json.writeNumberProperty("sum_doc_freq", field.getSumDocFreq());
                json.writeNumberProperty("doc_count", field.getDocCount());
                json.writeNumberProperty("sum_ttf", field.getSumTotalTermFreq());
                json.writeEndObject();
            }
            JsonMembers.writeByKey(json, "terms", kept(options), term -> term, term -> writeTerm(term, options, json));
            json.writeEndObject();
        }

        /** In ascending order. */
        private Set<String> kept(TermVectorOptions options) {
            TermVectorOptions.Filter filter = options.filter();
            if (filter == null) {
                return terms.keySet();
            }
            return terms.entrySet().stream()
                    .filter(entry -> filter.accepts(
                            entry.getKey(),
                            entry.getValue().size(),
                            statistics(entry.getKey()).getDocFreq()))
                    .map(Map.Entry::getKey)
                    .sorted(Comparator.comparingDouble(this::score).reversed())
                    .limit(filter.maxTerms())
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        /** tf-idf with the inverse document frequency of Lucene's ClassicSimilarity. */
        private double score(String term) {
            double idf =
                    Math.log((field.getDocCount() + 1.0) / (statistics(term).getDocFreq() + 1.0)) + 1;
            return terms.getOrDefault(term, List.of()).size() * idf;
        }

        private void writeTerm(String term, TermVectorOptions options, JsonGenerator json) {
            List<AnalyzeResponse.Token> tokens = terms.getOrDefault(term, List.of());
            if (options.termStatistics() && statistics(term).getDocFreq() > 0) {
                json.writeNumberProperty("doc_freq", statistics(term).getDocFreq());
                json.writeNumberProperty("ttf", statistics(term).getTotalTermFreq());
            }
            json.writeNumberProperty("term_freq", tokens.size());
            if (hasPositions || hasOffsets) {
                JsonMembers.writeObjects(json, "tokens", tokens, token -> {
                    if (hasPositions) {
                        json.writeNumberProperty("position", token.getPosition());
                    }
                    if (hasOffsets) {
                        json.writeNumberProperty("start_offset", token.getStartOffset());
                        json.writeNumberProperty("end_offset", token.getEndOffset());
                    }
                });
            }
            if (options.filter() != null) {
                json.writeNumberProperty("score", (float) score(term));
            }
        }
    }

    /**
     * Returns the terms by field.
     *
     * @param routing of the document; empty: any shard
     * @param stored has the values of the fields that are stored or have term vectors
     * @param isGiven whether the request contains the document. Then all its fields are read unless the request names
     *     some.
     */
    Map<String, FieldTerms> read(
            String indexName,
            String routing,
            Json document,
            Json stored,
            boolean isGiven,
            TermVectorOptions options,
            RestRequest rest) {
        rest.access().checkExpression(watcher.current(), indexName);
        ClusterState state = rest.view(watcher.current());
        IndexMetadata index = IndexParameters.first(state, indexName);
        Map<String, FieldTerms> terms = new TreeMap<>();
        DocumentField.of(index.getMapping()).forEach((name, field) -> {
            if (!isWanted(name, field.mapping(), isGiven, options)) {
                return;
            }
            // A term vector of the mapping has only the parts that it names. All others are made for the request.
            String vector = termVector(field.mapping());
            boolean isMapped =
                    !vector.equals("no") && !isGiven && !options.analyzers().containsKey(name);
            List<Json> values =
                    isMapped || isGiven || field.mapping().getStore() ? field.indexedValues(stored) : List.of();
            if (values.isEmpty() && !isGiven) {
                // Version 1.0 has kept no values for term vectors outside of the source.
                values = isMapped ? field.indexedValues(document) : document.valuesAt(field.path());
            }
            SortedMap<String, List<AnalyzeResponse.Token>> tokens =
                    values.isEmpty() ? new TreeMap<>() : analyze(state, index, name, values, options);
            if (!tokens.isEmpty()) {
                terms.put(
                        name,
                        new FieldTerms(
                                tokens,
                                options.positions() && (!isMapped || vector.contains("positions")),
                                options.offsets() && (!isMapped || vector.contains("offsets"))));
            }
        });
        if (options.fieldStatistics() || options.termStatistics() || options.filter() != null) {
            addStatistics(index, routing, terms, rest);
        }
        return terms;
    }

    private static boolean isWanted(String name, FieldMapping field, boolean isGiven, TermVectorOptions options) {
        boolean hasTerms = FieldDeclarations.get(field.getType()).basicType() == FieldType.TEXT
                || field.getType() == FieldType.KEYWORD
                || field.getType() == FieldType.WILDCARD;
        if (!hasTerms || (field.hasIndex() && !field.getIndex())) {
            return false;
        }
        if (!options.fields().isEmpty()) {
            return Wildcards.matchesAny(options.fields(), name);
        }
        return isGiven || !termVector(field).equals("no");
    }

    private static String termVector(FieldMapping field) {
        return field.getOtherParametersOrDefault("term_vector", ByteString.copyFromUtf8("no"))
                .toStringUtf8()
                .replace("\"", "");
    }

    private SortedMap<String, List<AnalyzeResponse.Token>> analyze(
            ClusterState state, IndexMetadata index, String field, List<Json> values, TermVectorOptions options) {
        AnalyzeRequest.Builder request =
                AnalyzeRequest.newBuilder().setMaxTokenCount(IndexSettings.MAX_TOKEN_COUNT.in(index.getSettingsMap()));
        String analyzerName = options.analyzers().getOrDefault(field, "");
        if (analyzerName.isEmpty()) {
            request.setField(field);
        } else {
            request.setAnalyzer(analyzerName);
        }
        values.forEach(value -> request.addTexts(value.asText()));
        SortedMap<String, List<AnalyzeResponse.Token>> terms = new TreeMap<>();
        for (AnalyzeResponse.Token token :
                analyzer.analyze(state, index, request.build()).getTokensList()) {
            terms.computeIfAbsent(token.getText(), term -> new ArrayList<>()).add(token);
        }
        return terms;
    }

    /** Asks for the statistics in several requests if one query would have too many clauses. */
    private void addStatistics(IndexMetadata index, String routing, Map<String, FieldTerms> terms, RestRequest rest) {
        BoolQuery.Builder clauses = BoolQuery.newBuilder();
        for (Map.Entry<String, FieldTerms> field : terms.entrySet()) {
            for (String term : field.getValue().terms.keySet()) {
                clauses.addShould(Query.newBuilder()
                        .setTerm(TermQuery.newBuilder()
                                .setField(field.getKey())
                                .setValue(Value.newBuilder().setStringValue(term))));
                if (clauses.getShouldCount() == RequestSettings.MAX_CLAUSES.defaultValue()) {
                    addStatistics(index, routing, clauses, terms, rest);
                    clauses.clear();
                }
            }
        }
        if (clauses.getShouldCount() > 0) {
            addStatistics(index, routing, clauses, terms, rest);
        }
    }

    private void addStatistics(
            IndexMetadata index,
            String routing,
            BoolQuery.Builder clauses,
            Map<String, FieldTerms> terms,
            RestRequest rest) {
        TermStatistics statistics = searches.statistics(
                rest.newCaller(),
                index,
                routing,
                Query.newBuilder().setBool(clauses).build());
        for (TermStatistics.Field field : statistics.getFieldsList()) {
            FieldTerms own = terms.get(field.getName());
            if (own != null) {
                own.add(field);
            }
        }
    }
}
