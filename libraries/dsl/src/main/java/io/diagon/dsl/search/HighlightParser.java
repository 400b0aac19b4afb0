package io.diagon.dsl.search;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.protocol.search.Highlight;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Parses {@code highlight}. The options of a field override those of the whole request. */
public final class HighlightParser {
    private static final int FRAGMENT_SIZE = 100;
    private static final int NUMBER_OF_FRAGMENTS = 5;

    private HighlightParser() {}

    /** The options of a field that a request does not change. */
    public static Highlight.Field.Builder defaults() {
        return Highlight.Field.newBuilder()
                .setFragmentSize(FRAGMENT_SIZE)
                .setNumberOfFragments(NUMBER_OF_FRAGMENTS)
                .setRequireFieldMatch(true)
                .setType("unified")
                .setFragmenter("span")
                .setBoundaryChars(".,!? \t\n")
                .setBoundaryMaxScan(20)
                .setPhraseLimit(256)
                .setFragmentOffset(6);
    }

    static Highlight parse(Json body, QueryContext context) {
        Highlight.Builder highlight = Highlight.newBuilder();
        Highlight.Field.Builder defaults = defaults();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "fields" -> {}
                case "encoder" -> highlight.setHtmlEncoder(value.asText().equals("html"));
                case "tags_schema" -> tagsSchema(value, defaults);
                default -> option(key, value, defaults, context);
            }
        });
        for (Json group : body.find("fields").map(Json::asList).orElse(List.of())) {
            for (Map.Entry<String, Json> member : group.members().entrySet()) {
                Highlight.Field.Builder field = defaults.clone().setField(member.getKey());
                member.getValue().members().forEach((key, value) -> option(key, value, field, context));
                check(field, member.getValue());
                context.expand(field.getHighlightQuery().getSerializedSize()); // all fields may share one
                highlight.addFields(field);
            }
        }
        return highlight.build();
    }

    private static void option(String key, Json value, Highlight.Field.Builder field, QueryContext context) {
        switch (key) {
            case "pre_tags" -> field.clearPreTags().addAllPreTags(tags(value));
            case "post_tags" -> field.clearPostTags().addAllPostTags(tags(value));
            case "fragment_size" -> field.setFragmentSize(QueryParameters.nonNegative(value, key));
            case "number_of_fragments" -> field.setNumberOfFragments(QueryParameters.nonNegative(value, key));
            case "no_match_size" -> field.setNoMatchSize(QueryParameters.nonNegative(value, key));
            case "require_field_match" -> field.setRequireFieldMatch(value.asBoolean());
            case "order" -> field.setOrderByScore(value.asText().equals("score"));
            case "highlight_query" -> field.setHighlightQuery(QueryParser.parseNested(value, context));
            case "type" -> field.setType(value.asText());
            case "boundary_scanner" -> field.setBoundaryScanner(boundaryScanner(value));
            case "fragmenter" -> field.setFragmenter(value.asText());
            case "matched_fields" -> field.clearMatchedFields().addAllMatchedFields(value.asTexts());
            case "max_analyzer_offset" ->
                field.setMaxAnalyzerOffset(
                        value.asIntAtLeast(1, "the value [<value>] of max_analyzer_offset is invalid"));
            case "boundary_chars" -> field.setBoundaryChars(value.asText());
            case "boundary_max_scan" -> field.setBoundaryMaxScan(QueryParameters.nonNegative(value, key));
            case "phrase_limit" -> field.setPhraseLimit(QueryParameters.nonNegative(value, key));
            case "fragment_offset" -> field.setFragmentOffset(QueryParameters.nonNegative(value, key));
            // ignored: texts are always read from _source, and boundaries are the same in all languages
            case "boundary_scanner_locale", "force_source", "options" -> {}
            default -> throw value.malformed("[highlight] unknown field [" + key + "]");
        }
    }

    private static List<String> tags(Json value) {
        List<String> tags = value.asTexts();
        if (tags.isEmpty()) {
            throw value.invalid("highlight tags must not be empty");
        }
        return tags;
    }

    private static void tagsSchema(Json value, Highlight.Field.Builder field) {
        field.clearPreTags().clearPostTags();
        switch (value.asText()) {
            case "default" -> {}
            case "styled" ->
                IntStream.rangeClosed(1, 10).forEach(style -> field.addPreTags("<em class=\"hlt" + style + "\">"));
            default -> throw value.invalid("Unknown tag schema [" + value.asText() + "]");
        }
    }

    private static String boundaryScanner(Json value) {
        String scanner = LowerCase.of(value.asText());
        return switch (scanner) {
            case "sentence", "word", "chars" -> scanner;
            default -> throw value.malformed("[highlight_field] failed to parse field [boundary_scanner]");
        };
    }

    /** Checks the options of one field, which those of the whole request have completed. */
    private static void check(Highlight.Field.Builder field, Json value) {
        boolean plain = field.getType().equals("plain");
        switch (field.getType()) {
            case "unified" -> {
                if (field.getBoundaryScanner().equals("chars")) {
                    throw value.invalid("Invalid boundary scanner type: chars");
                }
            }
            case "plain", "fvh" -> {}
            default ->
                throw value.invalid(
                        "unknown highlighter type [" + field.getType() + "] for the field [" + field.getField() + "]");
        }
        if (plain && !List.of("simple", "span").contains(field.getFragmenter())) {
            throw value.invalid("unknown fragmenter option [" + field.getFragmenter() + "] for the field ["
                    + field.getField() + "]");
        }
    }
}
