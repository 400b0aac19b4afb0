package io.diagon.sql.search;

import io.diagon.dsl.Queries;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.ExistsQuery;
import io.diagon.protocol.query.IdsQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import io.diagon.protocol.query.TermQuery;
import io.diagon.protocol.query.TermsQuery;
import io.diagon.protocol.query.WildcardQuery;
import io.diagon.sql.function.Patterns;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/** Translates conditions into queries that match exactly the same rows. */
record Conditions(IndexTable table) {
    private static final int MAX_CLAUSES = 200;
    private static final int MAX_TERMS = 10_000;
    private static final DateTimeFormatter MILLISECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS", Locale.ROOT);

    /**
     * A comparison with a missing value is neither true nor false. So a negation is no {@code must_not}: it asks for the other truth value.
     *
     * @param wanted the truth value that the matching rows have
     */
    Optional<Query> translate(RexNode condition, boolean wanted) {
        if (condition instanceof RexLiteral literal) {
            return Optional.of(
                    Boolean.valueOf(wanted).equals(RelTypes.valueOf(literal))
                            ? Queries.matchAll()
                            : Queries.matchNone());
        }
        if (!(condition instanceof RexCall call)) {
            return Optional.empty();
        }
        List<RexNode> operands = call.getOperands();
        return switch (call.getKind()) {
            case NOT -> translate(operands.getFirst(), !wanted);
            case AND, OR -> {
                List<Query> parts = operands.stream()
                        .limit(MAX_CLAUSES)
                        .flatMap(each -> translate(each, wanted).stream())
                        .toList();
                yield parts.size() < operands.size()
                        ? Optional.empty()
                        : Optional.of(call.isA(SqlKind.AND) == wanted ? all(parts) : any(parts));
            }
            case IS_NULL, IS_NOT_NULL ->
                table.search()
                        .completeField(operands.getFirst())
                        .map(Conditions::exists)
                        .map(query -> call.isA(SqlKind.IS_NULL) == wanted ? not(query) : query);
            default -> function(call, wanted);
        };
    }

    private Optional<Query> function(RexCall call, boolean wanted) {
        Scalar function = Scalar.of(call);
        Field field = call.getOperands().isEmpty()
                ? null
                : table.search().field(call.getOperands().getFirst()).orElse(null);
        if (function == null || field == null) {
            return Optional.empty();
        }
        List<Object> values = new ArrayList<>();
        for (RexNode operand : call.getOperands().subList(1, call.getOperands().size())) {
            Object value = operand instanceof RexLiteral literal ? RelTypes.valueOf(literal) : null;
            if (value == null) {
                return Optional.empty();
            }
            values.add(value);
        }
        if (function.equals(Relevance.FUNCTION)) {
            Query query = table.cluster().parseQuery(table.getName(), Relevance.query(field.name(), values));
            return Optional.of(wanted ? query : not(query));
        }
        boolean isEquality = function.name().equals("=") || function.name().equals("in");
        if (isEquality && wanted) {
            return isOneOf(field, values);
        }
        if (!Set.of("=", "in", "<", "<=", ">", ">=", "between", "like").contains(function.name())
                || !table.hasCompleteTwin(field)) {
            return Optional.empty();
        }
        return (isEquality ? isOneOf(field, values) : comparison(function.name(), field, values))
                .map(query -> wanted ? query : all(List.of(exists(field), not(query))));
    }

    /** Also works for a twin that lacks long values, if the wanted ones are short. */
    Optional<Query> isOneOf(Field field, Collection<Object> values) {
        if (values.size() > MAX_TERMS || !values.stream().allMatch(value -> fits(field, value))) {
            return Optional.empty();
        }
        if (field.name().equals("_id")) {
            return Optional.of(Query.newBuilder()
                    .setIds(IdsQuery.newBuilder()
                            .addAllIds(values.stream().map(Values::toText).toList()))
                    .build());
        }
        if (field.twin().isEmpty()
                || values.stream().anyMatch(value -> Values.toText(value).length() > field.maxLength())) {
            return Optional.empty();
        }
        if (field.type() == Type.TIMESTAMP) {
            return values.size() > MAX_CLAUSES
                    ? Optional.empty()
                    : Optional.of(any(values.stream()
                            .map(time -> range(field, time, true, time, true))
                            .toList()));
        }
        return Optional.of(
                values.size() == 1
                        ? term(field.twin(), values.iterator().next())
                        : Query.newBuilder()
                                .setTerms(TermsQuery.newBuilder()
                                        .setField(field.twin())
                                        .addAllValues(values.stream()
                                                .map(Conditions::value)
                                                .toList()))
                                .build());
    }

    private static Optional<Query> comparison(String name, Field field, List<Object> values) {
        Object first = values.getFirst();
        if (field.type() == Type.BOOLEAN || !values.stream().allMatch(value -> fits(field, value))) {
            return Optional.empty();
        }
        return switch (name) {
            case "<", "<=" -> Optional.of(range(field, null, false, first, name.equals("<=")));
            case ">", ">=" -> Optional.of(range(field, first, name.equals(">="), null, false));
            case "between" -> Optional.of(range(field, first, true, values.getLast(), true));
            default ->
                Optional.of(Values.toText(first))
                        .filter(_ -> field.type() == Type.KEYWORD)
                        .map(pattern -> Query.newBuilder()
                                .setWildcard(WildcardQuery.newBuilder()
                                        .setField(field.twin())
                                        .setValue(Patterns.likeToWildcard(pattern))
                                        .setCaseInsensitive(true))
                                .build());
        };
    }

    /** Whether the field can hold the value as it is. The engine would round or refuse any other. */
    private static boolean fits(Field field, Object value) {
        return switch (value) {
            case String _ -> field.type() == Type.KEYWORD;
            case Boolean _ -> field.type() == Type.BOOLEAN;
            case Long number ->
                switch (field.label()) {
                    case "long" -> true;
                    case "integer" -> number == number.intValue();
                    case "short" -> number == number.shortValue();
                    case "byte" -> number == number.byteValue();
                    default -> false;
                };
            case Double number ->
                field.type() == Type.DOUBLE || (field.type() == Type.FLOAT && number == number.floatValue());
            case LocalDateTime time -> field.type() == Type.TIMESTAMP && time.getNano() % 1_000_000 == 0;
            default -> false;
        };
    }

    static Value value(Object value) {
        Value.Builder builder = Value.newBuilder();
        return (switch (value) {
                    case Boolean flag -> builder.setBoolValue(flag);
                    case Long number -> builder.setLongValue(number);
                    case Double number -> builder.setDoubleValue(number);
                    case LocalDateTime time ->
                        builder.setLongValue(time.toInstant(ZoneOffset.UTC).toEpochMilli());
                    default -> builder.setStringValue(Values.toText(value));
                })
                .build();
    }

    private static Query range(
            Field field, @Nullable Object from, boolean includesFrom, @Nullable Object to, boolean includesTo) {
        RangeQuery.Builder range = RangeQuery.newBuilder()
                .setField(field.twin())
                .setIncludeFrom(includesFrom)
                .setIncludeTo(includesTo)
                .setFormat(field.type() == Type.TIMESTAMP ? "strict_date_optional_time" : "");
        Optional.ofNullable(from).map(Conditions::bound).ifPresent(range::setFrom);
        Optional.ofNullable(to).map(Conditions::bound).ifPresent(range::setTo);
        return Query.newBuilder().setRange(range).build();
    }

    /** A time is a text, because {@code epoch_millis} rounds an upper bound before 1970 to the millisecond before it. */
    private static Value bound(Object value) {
        return value(value instanceof LocalDateTime time ? MILLISECONDS.format(time) : value);
    }

    private static Query term(String field, Object value) {
        return Query.newBuilder()
                .setTerm(TermQuery.newBuilder().setField(field).setValue(value(value)))
                .build();
    }

    static Query exists(Field field) {
        return exists(field.twin());
    }

    private static Query exists(String field) {
        return Query.newBuilder()
                .setExists(ExistsQuery.newBuilder().setField(field))
                .build();
    }

    /** The rows whose value may be too long for the twin. A keyword is its own twin, so there a long value looks like a missing one. */
    static Query mayLackTwin(Field field) {
        return field.twin().equals(field.path())
                ? not(exists(field))
                : all(List.of(exists(field.path()), not(exists(field))));
    }

    private static Query not(Query query) {
        return Query.newBuilder()
                .setBool(BoolQuery.newBuilder().addMustNot(query))
                .build();
    }

    private static Query all(List<Query> queries) {
        return Query.newBuilder()
                .setBool(BoolQuery.newBuilder().addAllMust(queries))
                .build();
    }

    private static Query any(List<Query> queries) {
        return queries.isEmpty()
                ? Queries.matchNone()
                : Query.newBuilder()
                        .setBool(BoolQuery.newBuilder().addAllShould(queries))
                        .build();
    }
}
