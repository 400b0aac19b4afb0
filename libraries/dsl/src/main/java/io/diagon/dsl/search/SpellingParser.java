package io.diagon.dsl.search;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.search.PhraseSuggester;
import io.diagon.protocol.search.TermSuggester;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Map;

/** Parses the suggesters that correct spelling: {@code term} and {@code phrase}. */
final class SpellingParser {
    private static final int DEFAULT_SIZE = 5;
    private static final TermSuggester DEFAULTS = TermSuggester.newBuilder()
            .setSize(DEFAULT_SIZE)
            .setAccuracy(0.5f)
            .setMaxEdits(2)
            .setMaxInspections(5)
            .setMaxTermFreq(0.01f)
            .setPrefixLength(1)
            .setMinWordLength(4)
            .build();

    private SpellingParser() {}

    static TermSuggester term(String name, String text, Json body) {
        TermSuggester.Builder suggester = DEFAULTS.toBuilder().setName(name).setText(text);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "analyzer" -> suggester.setAnalyzer(value.asText());
                case "shard_size" -> suggester.setShardSize(positive(key, value));
                default -> termOption("suggester[term]", key, value, suggester);
            }
        });
        requireField(suggester.getField(), body);
        if (suggester.getShardSize() == 0) {
            suggester.setShardSize(Math.max(suggester.getSize(), DEFAULT_SIZE));
        }
        return suggester.build();
    }

    /** Reads an option that term suggesters and the generators of phrase suggesters have. */
    private static void termOption(String owner, String key, Json value, TermSuggester.Builder suggester) {
        switch (key) {
            case "field" -> suggester.setField(value.asText());
            case "size" -> suggester.setSize(positive(key, value));
            case "suggest_mode" -> suggester.setMode(mode(value));
            case "sort" ->
                suggester.setSortByFrequency(
                        switch (LowerCase.of(value.asText())) {
                            case "score" -> false;
                            case "frequency" -> true;
                            default -> throw value.invalid("Illegal sort option [" + value.asText() + "]");
                        });
            case "string_distance" -> suggester.setDistance(distance(value));
            case "accuracy" -> suggester.setAccuracy(between(key, value, 0, 1));
            case "max_edits" -> suggester.setMaxEdits(value.asIntBetween(1, 2, "maxEdits must be between 1 and 2"));
            case "max_inspections" -> suggester.setMaxInspections(nonNegative(key, value));
            case "max_term_freq" -> suggester.setMaxTermFreq(frequency(key, value));
            case "min_doc_freq" -> suggester.setMinDocFreq(frequency(key, value));
            case "prefix_length" -> suggester.setPrefixLength(nonNegative(key, value));
            case "min_word_length" -> suggester.setMinWordLength(positive(key, value));
            default -> throw value.malformed(owner + " doesn't support field [" + key + "]");
        }
    }

    private static TermSuggester.Mode mode(Json value) {
        return switch (LowerCase.of(value.asText())) {
            case "missing" -> TermSuggester.Mode.MISSING;
            case "popular" -> TermSuggester.Mode.POPULAR;
            case "always" -> TermSuggester.Mode.ALWAYS;
            default -> throw value.invalid("Illegal suggest mode [" + value.asText() + "]");
        };
    }

    private static TermSuggester.Distance distance(Json value) {
        return switch (LowerCase.of(value.asText())) {
            case "internal", "damerau_levenshtein" -> TermSuggester.Distance.INTERNAL;
            case "levenshtein" -> TermSuggester.Distance.LEVENSHTEIN;
            case "jaro_winkler" -> TermSuggester.Distance.JARO_WINKLER;
            case "ngram" -> TermSuggester.Distance.NGRAM;
            default -> throw value.invalid("Illegal distance option " + value.asText());
        };
    }

    static PhraseSuggester phrase(String name, String text, Json body, QueryContext context) {
        PhraseSuggester.Builder suggester = PhraseSuggester.newBuilder()
                .setName(name)
                .setText(text)
                .setSize(DEFAULT_SIZE)
                .setRealWordErrorLikelihood(0.95f)
                .setConfidence(1)
                .setMaxErrors(0.5f)
                .setSeparator(" ")
                .setForceUnigrams(true)
                .setTokenLimit(10)
                .addSmoothingParameters(0.4);
        body.members().forEach((key, value) -> phraseOption(key, value, suggester, context));
        requireField(suggester.getField(), body);
        if (suggester.getShardSize() == 0) {
            suggester.setShardSize(Math.max(suggester.getSize(), DEFAULT_SIZE));
        }
        if (suggester.getGeneratorsCount() == 0) {
            suggester.addGenerators(DEFAULTS.toBuilder().setField(suggester.getField()));
        }
        return suggester.build();
    }

    private static void phraseOption(String key, Json value, PhraseSuggester.Builder suggester, QueryContext context) {
        switch (key) {
            case "field" -> suggester.setField(value.asText());
            case "analyzer" -> suggester.setAnalyzer(value.asText());
            case "size" -> suggester.setSize(positive(key, value));
            case "shard_size" -> suggester.setShardSize(positive(key, value));
            case "real_word_error_likelihood" -> suggester.setRealWordErrorLikelihood(between(key, value, 0, 1));
            case "confidence" -> suggester.setConfidence(between(key, value, 0, Float.MAX_VALUE));
            case "max_errors" -> suggester.setMaxErrors(between(key, value, 0, 1000));
            case "separator" -> suggester.setSeparator(value.asText());
            case "gram_size" -> suggester.setGramSize(positive(key, value));
            case "force_unigrams" -> suggester.setForceUnigrams(value.asBoolean());
            case "token_limit" -> suggester.setTokenLimit(positive(key, value));
            case "direct_generator" -> value.asList().forEach(each -> suggester.addGenerators(generator(each)));
            case "highlight" -> highlight(value, suggester);
            case "smoothing" -> smoothing(value, suggester);
            case "collate" -> CollateParser.parse(value, suggester, context.state());
            default -> throw value.malformed("suggester[phrase] doesn't support field [" + key + "]");
        }
    }

    private static TermSuggester generator(Json body) {
        TermSuggester.Builder generator = DEFAULTS.toBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "pre_filter" -> generator.setPreFilter(value.asText());
                case "post_filter" -> generator.setPostFilter(value.asText());
                default -> termOption("[direct_generator]", key, value, generator);
            }
        });
        requireField(generator.getField(), body);
        return generator.build();
    }

    private static void highlight(Json body, PhraseSuggester.Builder suggester) {
        body.members().forEach((key, value) -> {
            switch (key) {
                case "pre_tag" -> suggester.setPreTag(value.asText());
                case "post_tag" -> suggester.setPostTag(value.asText());
                default -> throw value.malformed("suggester[phrase][highlight] doesn't support field [" + key + "]");
            }
        });
        if (suggester.getPreTag().isEmpty() != suggester.getPostTag().isEmpty()) {
            throw body.invalid("Pre and post tag must both be null or both not be null.");
        }
    }

    private static void smoothing(Json body, PhraseSuggester.Builder suggester) {
        body.members().forEach((model, options) -> {
            suggester.clearSmoothingParameters(); // the last model counts

            Map<String, Json> given = options.members();
            switch (model) {
                case "stupid_backoff" ->
                    suggester
                            .setSmoothing(PhraseSuggester.Smoothing.STUPID_BACKOFF)
                            .addSmoothingParameters(parameter(given, "discount", 0.4));
                case "laplace" ->
                    suggester
                            .setSmoothing(PhraseSuggester.Smoothing.LAPLACE)
                            .addSmoothingParameters(parameter(given, "alpha", 0.5));
                case "linear" -> {
                    List<Double> lambdas = List.of(
                            parameter(given, "trigram_lambda", 0),
                            parameter(given, "bigram_lambda", 0),
                            parameter(given, "unigram_lambda", 0));
                    if (Math.abs(lambdas.stream().mapToDouble(each -> each).sum() - 1) > 0.001) {
                        throw options.invalid("linear smoothing lambdas must sum to 1");
                    }
                    suggester
                            .setSmoothing(PhraseSuggester.Smoothing.LINEAR_INTERPOLATION)
                            .addAllSmoothingParameters(lambdas);
                }
                default -> throw options.invalid("suggester[phrase] doesn't support object field [" + model + "]");
            }
        });
        if (body.members().isEmpty()) {
            throw body.malformed("Missing one smoothing model");
        }
    }

    private static double parameter(Map<String, Json> options, String name, double fallback) {
        Json value = options.get(name);
        return value == null ? fallback : between(name, value, 0, Float.MAX_VALUE);
    }

    static void requireField(String field, Json body) {
        if (field.isEmpty()) {
            throw body.malformed("the required field option [field] is missing");
        }
    }

    private static int positive(String key, Json value) {
        return value.asIntAtLeast(1, "[" + key + "] must be positive");
    }

    private static int nonNegative(String key, Json value) {
        return value.asIntAtLeast(0, "[" + key + "] must not be negative");
    }

    private static float between(String key, Json value, float low, float high) {
        float number = value.asFloat();
        if (!(number >= low && number <= high)) {
            throw value.invalid("[" + key + "] must be between " + low + " and " + high);
        }
        return number;
    }

    /** Reads a number of documents, or a share of all documents below 1. */
    private static float frequency(String key, Json value) {
        float frequency = between(key, value, 0, Float.MAX_VALUE);
        if (frequency > 1 && frequency != Math.rint(frequency)) {
            throw value.invalid("if [" + key + "] is greater than 1, it must not be a fraction");
        }
        return frequency;
    }
}
