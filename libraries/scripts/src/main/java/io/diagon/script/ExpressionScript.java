package io.diagon.script;

import io.diagon.error.SearchException;
import io.diagon.protocol.script.Script;
import io.diagon.script.runtime.CompiledScript;
import io.diagon.script.runtime.DocumentLookup;
import io.diagon.script.runtime.FieldValues;
import io.diagon.script.runtime.ScriptErrors;
import io.diagon.script.runtime.Variables;
import io.diagon.script.sandbox.Sandbox;
import java.io.IOException;
import java.text.ParseException;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalField;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.apache.lucene.expressions.Expression;
import org.apache.lucene.expressions.js.JavascriptCompiler;
import org.apache.lucene.expressions.js.VariableContext;
import org.apache.lucene.search.DoubleValues;
import org.jspecify.annotations.Nullable;
import org.opensearch.common.geo.GeoPoint;

/**
 * A script in the language {@code expression}, which Lucene compiles. It has no loops and allocates nothing, so it
 * needs no metering.
 */
public final class ExpressionScript implements CompiledScript {
    public static final Set<Script.Context> CONTEXTS = Set.of(
            Script.Context.FILTER,
            Script.Context.SCORE,
            Script.Context.NUMBER_SORT,
            Script.Context.FIELD,
            Script.Context.TERMS_SET,
            Script.Context.AGGS,
            Script.Context.BUCKET_AGGREGATION,
            Script.Context.AGGREGATION_SELECTOR);

    private final Script.Context context;
    private final Expression expression;

    ExpressionScript(Script.Context context, String source) {
        if (!CONTEXTS.contains(context)) {
            throw SearchException.invalid("expression engine does not know how to handle script context ["
                    + context.name().toLowerCase(Locale.ROOT) + "]");
        }
        this.context = context;
        try {
            expression = JavascriptCompiler.compile(source);
        } catch (ParseException | RuntimeException | StackOverflowError invalid) {
            throw ScriptErrors.of("compile error", "expression", source, invalid);
        }
    }

    @Override
    public boolean needsScores() {
        return List.of(expression.variables).contains("_score");
    }

    @Override
    public Supplier<@Nullable Object> bind(Variables variables) {
        DoubleValues[] arguments = Arrays.stream(expression.variables)
                .map(name -> new Argument(variable(name.intern(), variables)))
                .toArray(DoubleValues[]::new);
        return () -> {
            Sandbox.beginRun();
            try {
                double result = expression.evaluate(arguments);
                return switch (context) {
                    case FILTER -> result != 0;
                    case AGGREGATION_SELECTOR -> result == 1;
                    default -> result;
                };
            } catch (IOException | RuntimeException failure) {
                throw ScriptErrors.of("runtime error", "expression", expression.sourceText, failure);
            }
        };
    }

    private DoubleSupplier variable(String name, Variables variables) {
        if (name.equals("_score")) {
            return () -> variables.score;
        }
        if (variables.params.containsKey(name)) {
            return () -> number(variables.params.get(name));
        }
        if (name.equals("_value")) {
            return () -> number(variables.value);
        }
        VariableContext[] parts = VariableContext.parse(name);
        if (!parts[0].text.equals("doc") || parts.length < 2 || parts[1].type != VariableContext.Type.STR_INDEX) {
            throw unknown("Unknown variable [" + parts[0].text + "]");
        }
        String field = parts[1].text.intern();
        String last = parts.length == 2 ? "value" : parts[parts.length - 1].text;
        ToDoubleFunction<List<?>> member = member(last, parts.length > 3);
        DoubleSupplier ofList = () -> member.applyAsDouble(Objects.requireNonNull(variables.doc.get(field)));
        return switch (last) {
            case "value" ->
                () -> {
                    Object values = DocumentLookup.forValue(variables.doc, field);
                    if (values instanceof FieldValues.Longs longs && !longs.isEmpty()) {
                        return (double) longs.getValue();
                    }
                    return values instanceof FieldValues.Doubles doubles && !doubles.isEmpty()
                            ? doubles.getValue()
                            : ofList.getAsDouble();
                };
            case "lat", "lon" -> {
                boolean isLatitude = last.equals("lat");
                yield () -> DocumentLookup.forValue(variables.doc, field) instanceof FieldValues.Points points
                                && !points.isEmpty()
                        ? (isLatitude ? points.getLat() : points.getLon())
                        : ofList.getAsDouble();
            }
            default -> ofList;
        };
    }

    /** A document without a value has 0. */
    private ToDoubleFunction<List<?>> member(String name, boolean ofDate) {
        String plain = name.replaceFirst("^(get|is)", "").toLowerCase(Locale.ROOT);
        ToDoubleFunction<List<?>> member =
                switch (plain) {
                    case "value", "min", "millis" -> values -> number(values.getFirst());
                    case "empty" -> values -> 0;
                    case "length", "size", "count" -> List::size;
                    case "max" -> values -> number(values.getLast());
                    case "sum" -> ExpressionScript::sum;
                    case "avg" -> values -> sum(values) / values.size();
                    case "median" ->
                        values -> (number(values.get((values.size() - 1) / 2)) + number(values.get(values.size() / 2)))
                                / 2;
                    case "lat" -> values -> ((GeoPoint) values.getFirst()).lat();
                    case "lon" -> values -> ((GeoPoint) values.getFirst()).lon();
                    default -> {
                        TemporalField field = dateField(plain, name);
                        int first = !ofDate && plain.equals("month") ? 1 : 0; // getMonth() counts from 0
                        yield values -> ((ZonedDateTime) values.getFirst()).get(field) - first;
                    }
                };
        double missing = plain.equals("empty") ? 1 : 0;
        return values -> values.isEmpty() ? missing : member.applyAsDouble(values);
    }

    private TemporalField dateField(String plain, String name) {
        return switch (plain) {
            case "month" -> ChronoField.MONTH_OF_YEAR;
            case "minutes" -> ChronoField.MINUTE_OF_HOUR;
            case "seconds" -> ChronoField.SECOND_OF_MINUTE;
            case "weekofweekyear" -> IsoFields.WEEK_OF_WEEK_BASED_YEAR;
            case "weekyear" -> IsoFields.WEEK_BASED_YEAR;
            default ->
                Arrays.stream(ChronoField.values())
                        .filter(field -> field.toString().equalsIgnoreCase(plain.replace("millis", "milli")))
                        .findFirst()
                        .orElseThrow(() -> unknown("Member [" + name + "] does not exist"));
        };
    }

    private SearchException unknown(String reason) {
        return ScriptErrors.of("link error", "expression", expression.sourceText, new ParseException(reason, 0));
    }

    private static double sum(List<?> values) {
        return values.stream().mapToDouble(ExpressionScript::number).sum();
    }

    private static double number(@Nullable Object value) {
        return switch (value) {
            case Number number -> number.doubleValue();
            case Boolean flag -> flag ? 1 : 0;
            case ZonedDateTime time -> (double) time.toInstant().toEpochMilli();
            case null, default ->
                throw new IllegalArgumentException("expressions need numbers, dates or points, found [" + value + "]");
        };
    }

    private static final class Argument extends DoubleValues {
        private final DoubleSupplier value;

        Argument(DoubleSupplier value) {
            this.value = value;
        }

        @Override
        public double doubleValue() {
            return value.getAsDouble();
        }

        @Override
        public boolean advanceExact(int doc) {
            return true;
        }
    }
}
