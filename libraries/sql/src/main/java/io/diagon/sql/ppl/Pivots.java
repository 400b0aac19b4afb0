package io.diagon.sql.ppl;

import io.diagon.sql.function.Buckets;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;

/** The commands that turn rows into columns. They read their input while the query is planned. */
final class Pivots {

    private Pivots() {}

    static Pipe transpose(Pipe pipe) {
        Options options = pipe.words().options("column_name");
        int count = pipe.count(5);
        if (count < 1) {
            throw pipe.query().invalid("[transpose] takes at least one row");
        }
        List<String> names = Stream.concat(
                        Stream.of(options.read().field("column_name", "column").toString()),
                        IntStream.rangeClosed(1, count).mapToObj(i -> "row " + i))
                .toList();
        List<Object[]> rows = pipe.query().rows(pipe.head(0, count));
        List<Named> fields = pipe.visible();
        return Sources.constants(
                pipe.query(),
                names,
                Collections.nCopies(names.size(), Type.KEYWORD),
                IntStream.range(0, fields.size()).mapToObj(i -> {
                    Type type = pipe.type(fields.get(i).value());
                    Stream<?> cells = rows.stream()
                            .map(row -> Objects.toString(
                                    Values.convert(Values.printable(row[i], type), Type.KEYWORD), null));
                    return Arrays.copyOf(
                            Stream.concat(Stream.of(fields.get(i).name()), cells)
                                    .toArray(),
                            names.size());
                }));
    }

    /** The periods end at the last row. Their names count from the end of the searched time. */
    static Pipe timewrap(Pipe pipe) {
        Span span = Span.read(pipe.words());
        boolean endsNow = pipe.words()
                .options("align")
                .choice("align", List.of("end", "now"))
                .equals("now");
        List<Named> fields = pipe.visible();
        Duration unit = Buckets.LENGTHS.get(span.unit());
        if (unit == null
                || fields.size() != 2
                || !pipe.type(fields.getFirst().value()).isTemporal()) {
            throw pipe.query().invalid("[timewrap] follows a [timechart] without [by], and its unit is at most a week");
        }
        Duration period = unit.multipliedBy(span.width().longValue());
        Expr time = fields.getFirst().value();
        List<Object[]> rows =
                pipe.query().rows(pipe.where(pipe.call("isnotnull", time)).sort(time, false));
        LocalDateTime end = upperBounds(pipe.node())
                .filter(_ -> !endsNow)
                .min(Comparator.naturalOrder())
                .orElseGet(pipe.query().planning::now);
        LocalDateTime last = rows.isEmpty() ? end : Times.toTimestamp(rows.getLast()[0]);
        Function<Object[], Long> age =
                row -> Duration.between(Times.toTimestamp(row[0]), last).dividedBy(period);
        List<Long> ages = rows.stream().map(age).distinct().toList();
        Map<LocalDateTime, Object[]> wrapped = new TreeMap<>();
        for (Object[] row : rows) {
            pipe.query().execution.step();
            long periods = age.apply(row);
            wrapped.computeIfAbsent(
                                    Times.toTimestamp(row[0]).plus(period.multipliedBy(periods)),
                                    key -> pipe.query()
                                            .execution
                                            .keep(Arrays.copyOf(new Object[] {key}, 1 + ages.size()), "plan"))[
                            1 + ages.indexOf(periods)] =
                    row[1];
        }
        long shift = Duration.between(last, end).dividedBy(period);
        List<String> names = Stream.concat(
                        Stream.of(fields.getFirst().name()),
                        ages.stream()
                                .map(periods -> fields.getLast().name() + "_"
                                        + name(
                                                (periods + shift) * span.width().longValue(),
                                                Span.names(span.unit()).get(1))))
                .toList();
        List<Type> types = new ArrayList<>(
                Collections.nCopies(ages.size(), pipe.type(fields.getLast().value())));
        types.addFirst(Type.TIMESTAMP);
        return Sources.constants(pipe.query(), names, types, wrapped.values().stream());
    }

    private static String name(long age, String unit) {
        return age == 0
                ? "latest_" + unit
                : Math.abs(age) + unit + (Math.abs(age) == 1 ? "" : "s") + (age > 0 ? "_before" : "_after");
    }

    private static Stream<LocalDateTime> upperBounds(RelNode node) {
        Stream<RexNode> conditions = node instanceof LogicalFilter filter
                ? RelOptUtil.conjunctions(filter.getCondition()).stream()
                : Stream.empty();
        return Stream.concat(
                node.getInputs().stream().flatMap(Pivots::upperBounds),
                conditions.flatMap(each -> each instanceof RexCall call
                                && Set.of("<", "<=", "between")
                                        .contains(call.getOperator().getName())
                                && RelTypes.constant(call.getOperands().getLast()) instanceof LocalDateTime time
                        ? Stream.of(time)
                        : Stream.empty()));
    }
}
