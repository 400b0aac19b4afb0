package io.diagon.dsl;

import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.Operator;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.Rewrite;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the parameters that several kinds of queries have. */
public final class QueryParameters {
    public static final Fuzziness FUZZINESS_AUTO =
            Fuzziness.newBuilder().setAuto(true).setLow(3).setHigh(6).build();
    private static final Pattern AUTO_BOUNDS = Pattern.compile("AUTO:(\\d{1,6}),(\\d{1,6})");

    private static final Pattern TOP_TERMS = Pattern.compile("(top_terms(?:_boost|_blended_freqs)?)_(\\d{1,9})");

    private QueryParameters() {}

    /** Reads {@code boost} and {@code _name}, which every query has. Returns false for any other parameter. */
    public static boolean readBoostOrName(String key, Json value, Query.Builder query) {
        switch (key) {
            case "boost" -> query.setBoost(boost(value));
            case "_name" -> query.setName(value.asText());
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Reads {@code boost} and {@code _name}, and rejects any other parameter. */
    public static void requireBoostOrName(String queryType, String key, Json value, Query.Builder query) {
        if (!readBoostOrName(key, value, query)) {
            throw unsupported(queryType, key, value);
        }
    }

    private static float boost(Json value) {
        float boost = value.asFloat();
        if (!(boost >= 0) || Float.isInfinite(boost)) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "negative [boost] are not allowed in [boost: " + boost
                            + "], use a value between 0 and 1 to deboost");
        }
        return boost;
    }

    public static SearchException unsupported(String queryType, String key, Json value) {
        return value.error(ErrorCode.PARSING, "[" + queryType + "] query does not support [" + key + "]");
    }

    public static Operator operator(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "or" -> Operator.OR;
            case "and" -> Operator.AND;
            default ->
                throw value.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "operator needs to be either [and] or [or], but not [" + value.asText() + "]");
        };
    }

    /** Checks an expression such as "2", "-1", "75%" or "2<-25% 9<-3". The shards compute the minimum from it. */
    public static String minimumShouldMatch(Json value) {
        String text = value.asText().trim();
        for (String part : text.split("\\s+", -1)) {
            if (!part.matches("(\\d+\\s*<)?\\s*-?\\d+(\\.\\d+)?%?")) {
                throw value.error(ErrorCode.NUMBER_FORMAT, "For input string: \"" + part + "\"");
            }
        }
        return text;
    }

    /** Reads {@code fuzziness}: AUTO, AUTO:low,high or a number. More than two edits are two. */
    public static Fuzziness fuzziness(Json value) {
        String text = value.asText().toUpperCase(Locale.ROOT);
        if (text.equals("AUTO")) {
            return FUZZINESS_AUTO;
        }
        Matcher bounds = AUTO_BOUNDS.matcher(text);
        if (bounds.matches()) {
            int low = Integer.parseInt(bounds.group(1));
            int high = Integer.parseInt(bounds.group(2));
            if (low > high) {
                throw value.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "fuzziness low bound can not be larger than the high one [" + text + "]");
            }
            return Fuzziness.newBuilder()
                    .setAuto(true)
                    .setLow(low)
                    .setHigh(high)
                    .build();
        }
        if (!text.matches("\\+?(\\d+\\.?\\d*|\\.\\d+)(E[-+]?\\d)?[FD]?")) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "Invalid fuzziness value: " + value.asText());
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

    /** Adds a field with an optional boost. It replaces an earlier one with the same name. */
    public static void addField(Json value, List<FieldAndBoost> fields) {
        FieldAndBoost field = fieldAndBoost(value);
        if (fields.size() <= Queries.MAX_CLAUSES) { // longer lists only stay valid if most of their fields are unmapped
            fields.removeIf(earlier -> earlier.getField().equals(field.getField()));
        }
        fields.add(field);
    }

    /** Reads a field with an optional boost, such as {@code title^2}. */
    public static FieldAndBoost fieldAndBoost(Json value) {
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

    public static MultiMatchQuery.Type multiMatchType(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "best_fields", "boolean" -> MultiMatchQuery.Type.BEST_FIELDS;
            case "most_fields" -> MultiMatchQuery.Type.MOST_FIELDS;
            case "cross_fields" -> MultiMatchQuery.Type.CROSS_FIELDS;
            case "phrase" -> MultiMatchQuery.Type.PHRASE;
            case "phrase_prefix" -> MultiMatchQuery.Type.PHRASE_PREFIX;
            case "bool_prefix" -> MultiMatchQuery.Type.BOOL_PREFIX;
            default ->
                throw value.error(
                        ErrorCode.PARSING,
                        "failed to parse [multi_match] query type [" + value.asText() + "]. unknown type.");
        };
    }

    public static int nonNegative(Json value, String parameter) {
        int number = value.asInt();
        if (number < 0) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "No negative " + parameter + " allowed.");
        }
        return number;
    }

    public static int positive(Json value, String parameter) {
        int number = value.asInt();
        if (number <= 0) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, parameter + " must be a positive number, found " + number);
        }
        return number;
    }

    public static Rewrite rewrite(Json value) {
        Rewrite.Builder rewrite = Rewrite.newBuilder();
        Matcher top = TOP_TERMS.matcher(value.asText());
        if (top.matches()) {
            rewrite.setMethod(Rewrite.Method.valueOf(top.group(1).toUpperCase(Locale.ROOT)))
                    .setSize(Integer.parseInt(top.group(2)));
        } else if (value.asText().equals("scoring_boolean")) {
            rewrite.setMethod(Rewrite.Method.SCORING_BOOLEAN);
        } else if (!List.of("constant_score", "constant_score_boolean").contains(value.asText())) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "Failed to parse rewrite_method [" + value.asText() + "]");
        }
        return rewrite.build();
    }
}
