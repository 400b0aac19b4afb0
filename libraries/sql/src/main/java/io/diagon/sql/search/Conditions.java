package io.diagon.sql.search;

import com.google.protobuf.ByteString;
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
import io.diagon.sql.table.Encoding;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;
import org.opensearch.common.network.InetAddresses;

/** Translates conditions into queries that match exactly the same rows. */
record Conditions(Search search) {
    private static final int MAX_CLAUSES = 200;
    private static final int MAX_TERMS = 10_000;
    private static final DateTimeFormatter NANOSECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS", Locale.ROOT);

    /**
     * A comparison with a missing value is neither true nor false. So a negation is no {@code must_not}: it asks for
     * the other truth value.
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
            case IS_TRUE, IS_NOT_TRUE ->
                translate(operands.getFirst(), true)
                        .map(query -> call.isA(SqlKind.IS_TRUE) == wanted ? query : not(query));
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
                search.completeField(operands.getFirst())
                        .map(Conditions::exists)
                        .map(query -> call.isA(SqlKind.IS_NULL) == wanted ? not(query) : query);
            default -> function(call, wanted);
        };
    }

    private Optional<Query> function(RexCall call, boolean wanted) {
        Scalar function = Scalar.of(call);
        if (function == null || call.getOperands().isEmpty()) {
            return Optional.empty();
        }
        if (function.equals(Relevance.FUNCTION)) {
            return relevance(call.getOperands()).map(query -> wanted ? query : not(query));
        }
        Optional<Field> address = search.orderedAddress(call.getOperands().getFirst());
        Field field =
                address.or(() -> search.field(call.getOperands().getFirst())).orElse(null);
        if (field == null) {
            return Optional.empty();
        }
        List<Object> values = new ArrayList<>();
        for (RexNode operand : call.getOperands().subList(1, call.getOperands().size())) {
            Object value = RelTypes.constant(operand);
            if (value == null) {
                return Optional.empty();
            }
            values.add(address.isEmpty() ? value : field.encoding().decode(ByteString.fromHex(Values.toText(value))));
        }

        boolean isEquality = function.name().equals("=") || function.name().equals("in");
        if (isEquality && wanted) {
            return isOneOf(field, values);
        }
        boolean isAddressAsText = field.form() == Encoding.Form.IP && address.isEmpty();
        Optional<Query> holds =
                switch (function.name()) {
                    case "=", "in" -> isOneOf(field, values);
                    case "<", "<=", ">", ">=", "between", "like", "like with case" ->
                        comparison(function.name(), field, values).filter(_ -> !isAddressAsText);
                    case "cidrmatch" ->
                        Optional.of(term(field.twin(), values.getFirst())).filter(_ -> isAddressAsText);
                    default -> Optional.empty();
                };
        return holds.filter(_ -> search.hasCompleteTwin(field))
                .map(query -> wanted
                        ? query
                        : bool(BoolQuery.newBuilder().addFilter(exists(field)).addMustNot(query)));
    }

    private Optional<Query> relevance(List<RexNode> operands) {
        IndexTable table = search.table();
        List<Object> arguments = operands.stream()
                .skip(1)
                .map(each -> Objects.requireNonNull(RelTypes.constant(each)))
                .toList();
        return searchedName(operands.getFirst())
                .map(name -> table.cluster().parseQuery(table.getName(), Relevance.query(name, arguments)))
                .map(query -> NestedQueries.rewrite(table, query));
    }

    /** The name of a field, or the path of a key in a {@code flat_object}. */
    private Optional<String> searchedName(RexNode operand) {
        return operand instanceof RexCall member
                        && member.getOperator().getName().equals("member of")
                ? search.field(member.getOperands().getFirst())
                        .filter(field -> field.label().equals("flat_object"))
                        .map(field -> field.name() + "."
                                + RelTypes.constant(member.getOperands().getLast()))
                : search.field(operand).map(Field::name);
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
        if (field.type().isTemporal()) {
            return values.size() > MAX_CLAUSES
                    ? Optional.empty()
                    : Optional.of(any(values.stream()
                            .map(Times::toTimestamp)
                            .map(time -> range(field, time, true, time, true))
                            .toList()));
        }
        List<Object> terms = values.stream()
                .flatMap(value -> value.equals(0.0) ? Stream.of(value, -0.0) : Stream.of(value))
                .toList();
        return Optional.of(
                terms.size() == 1
                        ? term(field.twin(), terms.getFirst())
                        : Query.newBuilder()
                                .setTerms(TermsQuery.newBuilder()
                                        .setField(field.twin())
                                        .addAllValues(terms.stream()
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
                                        .setCaseInsensitive(name.equals("like")))
                                .build());
        };
    }

    /** Whether the field can hold the value as it is. The engine would round or refuse any other. */
    private static boolean fits(Field field, Object value) {
        return switch (value) {
            case String text
            when field.form() == Encoding.Form.IP ->
                InetAddresses.isInetAddress(text)
                        && InetAddresses.toAddrString(InetAddresses.forString(text))
                                .equals(text);
            case String _ -> field.type() == Type.KEYWORD;
            case LocalDateTime time
            when field.form() == Encoding.Form.NANOS -> time.getYear() > 1970 && time.getYear() < 2262;
            case LocalDate day -> fits(field, day.atStartOfDay());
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
            case LocalDateTime time -> field.type().isTemporal() && Times.isWholeMillisecond(time);
            default -> false;
        };
    }

    private static Value value(Object value) {
        Value.Builder builder = Value.newBuilder();
        return (switch (value) {
                    case Boolean flag -> builder.setBoolValue(flag);
                    case Long number -> builder.setLongValue(number);
                    case Double number -> builder.setDoubleValue(number);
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
                .setFormat(field.type().isTemporal() ? "strict_date_optional_time_nanos" : "");
        Optional.ofNullable(from).map(value -> bound(value, includesFrom)).ifPresent(range::setFrom);
        Optional.ofNullable(to).map(value -> bound(value, !includesTo)).ifPresent(range::setTo);
        return Query.newBuilder().setRange(range).build();
    }

    /**
     * A time is a text, because {@code epoch_millis} rounds an upper bound before 1970 to the millisecond before it.
     *
     * @param isBefore whether the range begins or ends before the value. The index has -0.0 before 0.0, and SQL has
     *     only one zero
     */
    private static Value bound(Object value, boolean isBefore) {
        return value(
                value instanceof LocalDateTime time
                        ? NANOSECONDS.format(time)
                        : isBefore && value.equals(0.0) ? (Object) (-0.0) : value);
    }

    private static Query term(String field, Object value) {
        return Query.newBuilder()
                .setTerm(TermQuery.newBuilder().setField(field).setValue(value(value)))
                .build();
    }

    static Query exists(Field field) {
        return Query.newBuilder()
                .setExists(ExistsQuery.newBuilder().setField(field.twin()))
                .build();
    }

    static Query not(Query query) {
        return bool(BoolQuery.newBuilder().addMustNot(query));
    }

    private static Query all(List<Query> queries) {
        return bool(BoolQuery.newBuilder().addAllMust(queries));
    }

    static Query any(List<Query> queries) {
        return queries.isEmpty()
                ? Queries.matchNone()
                : bool(BoolQuery.newBuilder().addAllShould(queries));
    }

    private static Query bool(BoolQuery.Builder clauses) {
        return Query.newBuilder().setBool(clauses).build();
    }
}
