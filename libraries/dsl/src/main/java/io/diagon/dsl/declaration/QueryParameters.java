package io.diagon.dsl.declaration;

import com.google.common.base.Splitter;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.Operator;
import io.diagon.protocol.query.Rewrite;
import io.diagon.text.LowerCase;
import io.diagon.text.UpperCase;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the parameters that several kinds of queries have. */
public final class QueryParameters {
    public static final Fuzziness FUZZINESS_AUTO =
            Fuzziness.newBuilder().setAuto(true).setLow(3).setHigh(6).build();
    public static final MemberType<String> FIELD = MemberType.text("field");
    public static final MemberType<String> ANALYZER = MemberType.text("analyzer", "keyword");
    public static final MemberType<Operator> OPERATOR = MemberType.constant(
            Operator.values(),
            "",
            ErrorCode.ILLEGAL_ARGUMENT,
            "operator needs to be either [and] or [or], but not [%s]");
    public static final MemberType<String> MINIMUM =
            MemberType.of("number or percentage", QueryParameters::minimumShouldMatch, "2", "'50%'", "'1 < -25%'");
    public static final MemberType<Fuzziness> FUZZINESS =
            MemberType.of("edits", QueryParameters::fuzziness, "1", "'AUTO'", "'AUTO:1,9'");
    public static final MemberType<Rewrite> REWRITE = MemberType.choice(
            "method",
            QueryParameters::rewrite,
            "constant_score",
            "constant_score_boolean",
            "scoring_boolean",
            "top_terms_2",
            "top_terms_boost_2",
            "top_terms_blended_freqs_2");
    public static final MemberType<MultiMatchQuery.Type> MATCH_TYPE = MemberType.choice(
            "choice",
            QueryParameters::multiMatchType,
            "best_fields",
            "most_fields",
            "cross_fields",
            "phrase",
            "phrase_prefix",
            "bool_prefix");
    public static final MemberType<FieldAndBoost> BOOSTED_FIELD =
            MemberType.choice("field", QueryParameters::fieldAndBoost, "title^2");
    public static final MemberType<Integer> FROM_ZERO =
            new MemberType<>("integer from 0", List.of("2"), (value, place) -> nonNegative(value, place.key()));
    public static final MemberType<Integer> FROM_ONE =
            new MemberType<>("integer from 1", List.of("2"), (value, place) -> positive(value, place.key()));

    private static final Pattern AUTO_BOUNDS = Pattern.compile("AUTO:(\\d{1,6}),(\\d{1,6})");

    private static final Pattern TOP_TERMS = Pattern.compile("(top_terms(?:_boost|_blended_freqs)?)_(\\d{1,9})");

    private QueryParameters() {}

    /** Checks an expression such as "2", "-1", "75%" or "2<-25% 9<-3". The shards compute the minimum from it. */
    public static String minimumShouldMatch(Json value) {
        String text = String.join("<", Splitter.on('<').trimResults().split(value.asText()));
        for (String part : text.split("\\s+", -1)) {
            if (!part.matches("(\\d+<)?-?\\d+(\\.\\d+)?%?")) {
                throw value.error(ErrorCode.NUMBER_FORMAT, "For input string: \"" + part + "\"");
            }
        }
        return text;
    }

    /** Reads {@code fuzziness}: AUTO, AUTO:low,high or a number. More than two edits are two. */
    public static Fuzziness fuzziness(Json value) {
        String text = UpperCase.of(value.asText());
        if (text.equals("AUTO")) {
            return FUZZINESS_AUTO;
        }
        Matcher bounds = AUTO_BOUNDS.matcher(text);
        if (bounds.matches()) {
            int low = Integer.parseInt(bounds.group(1));
            int high = Integer.parseInt(bounds.group(2));
            if (low > high) {
                throw value.invalid("fuzziness low bound can not be larger than the high one [" + text + "]");
            }
            return Fuzziness.newBuilder()
                    .setAuto(true)
                    .setLow(low)
                    .setHigh(high)
                    .build();
        }
        if (!text.matches("\\+?(\\d++\\.?\\d*+|\\.\\d+)(E[-+]?\\d)?[FD]?")) {
            throw value.invalid("Invalid fuzziness value: " + value.asText());
        }
        return Fuzziness.newBuilder()
                .setEdits((int) Math.min(2, Float.parseFloat(text)))
                .build();
    }

    /** The number of edits that a fuzziness allows for a word. */
    public static int edits(Fuzziness fuzziness, String word) {
        int length = word.codePointCount(0, word.length());
        return !fuzziness.getAuto()
                ? fuzziness.getEdits()
                : length < fuzziness.getLow() ? 0 : length < fuzziness.getHigh() ? 1 : 2;
    }

    /** A field replaces an earlier one with the same name. */
    public static List<FieldAndBoost> distinct(List<FieldAndBoost> fields) {
        LinkedHashMap<String, FieldAndBoost> byName = new LinkedHashMap<>();
        fields.forEach(field -> byName.putLast(field.getField(), field));
        return List.copyOf(byName.values());
    }

    /** Reads a field with an optional boost, such as {@code title^2}. */
    private static FieldAndBoost fieldAndBoost(Json value) {
        String text = value.asText();
        int caret = text.lastIndexOf('^');
        if (caret < 0) {
            return FieldAndBoost.newBuilder().setField(text).build();
        }
        try {
            float boost = Float.parseFloat(text.substring(caret + 1));
            return FieldAndBoost.newBuilder()
                    .setField(text.substring(0, caret))
                    .setBoost(boost)
                    .build();
        } catch (NumberFormatException malformed) {
            throw value.error(ErrorCode.NUMBER_FORMAT, "For input string: \"" + text.substring(caret + 1) + "\"");
        }
    }

    private static MultiMatchQuery.Type multiMatchType(Json value) {
        return switch (LowerCase.of(value.asText())) {
            case "best_fields", "boolean" -> MultiMatchQuery.Type.BEST_FIELDS;
            case "most_fields" -> MultiMatchQuery.Type.MOST_FIELDS;
            case "cross_fields" -> MultiMatchQuery.Type.CROSS_FIELDS;
            case "phrase" -> MultiMatchQuery.Type.PHRASE;
            case "phrase_prefix" -> MultiMatchQuery.Type.PHRASE_PREFIX;
            case "bool_prefix" -> MultiMatchQuery.Type.BOOL_PREFIX;
            default ->
                throw value.malformed(
                        "failed to parse [multi_match] query type [" + value.asText() + "]. unknown type.");
        };
    }

    /** Reads an int. A value below 0 fails with ILLEGAL_ARGUMENT, which names the parameter. */
    public static int nonNegative(Json value, String parameter) {
        return value.asIntAtLeast(0, "No negative " + parameter + " allowed.");
    }

    /** Reads an int. A value below 1 fails with ILLEGAL_ARGUMENT, which names the parameter. */
    public static int positive(Json value, String parameter) {
        return value.asIntAtLeast(1, parameter + " must be a positive number, found <value>");
    }

    private static Rewrite rewrite(Json value) {
        Rewrite.Builder rewrite = Rewrite.newBuilder();
        Matcher top = TOP_TERMS.matcher(value.asText());
        if (top.matches()) {
            rewrite.setMethod(Rewrite.Method.valueOf(UpperCase.of(top.group(1))))
                    .setSize(Integer.parseInt(top.group(2)));
        } else if (value.asText().equals("scoring_boolean")) {
            rewrite.setMethod(Rewrite.Method.SCORING_BOOLEAN);
        } else if (value.asText().equals("constant_score_blended")) {
            rewrite.setIsBlended(true);
        } else if (!List.of("constant_score", "constant_score_boolean").contains(value.asText())) {
            throw value.invalid("Failed to parse rewrite_method [" + value.asText() + "]");
        }
        return rewrite.build();
    }
}
