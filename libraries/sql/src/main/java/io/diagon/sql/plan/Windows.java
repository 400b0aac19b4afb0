package io.diagon.sql.plan;

import com.google.common.collect.ImmutableList;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.function.WindowFunction;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.rex.RexFieldCollation;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexWindowBound;
import org.apache.calcite.rex.RexWindowBounds;
import org.apache.calcite.rex.RexWindowExclusion;
import org.apache.calcite.sql.SqlKind;

/** Translates calls with {@code OVER}. */
record Windows(ExpressionPlanner outer) {
    RexNode plan(Expr.Call call, Expr.Window window) {
        if (!outer.allowsWindows() || call.filter() != null) {
            throw outer.invalid(
                    call,
                    call.filter() == null
                            ? "a window function is not allowed here"
                            : "a window function has no FILTER");
        }
        ExpressionPlanner inner = outer.with(Map.of(), outer.grouping(), false);
        String name = call.name();
        List<RexNode> arguments;
        Type type;
        WindowFunction own = WindowFunction.find(name).orElse(null);
        if (own != null) {
            arguments = inner.arguments(own.declaration(), call);
            type = own.declaration()
                    .result(arguments.stream().map(RelTypes::typeOf).toList());
            if (own == WindowFunction.LAG || own == WindowFunction.LEAD) {
                arguments = List.of(
                        Expressions.convert(arguments.getFirst(), type),
                        arguments.size() > 1
                                ? Expressions.convert(arguments.get(1), Type.LONG)
                                : Expressions.literal(1L),
                        Expressions.convert(arguments.size() > 2 ? arguments.get(2) : Expressions.literal(null), type));
            }
        } else {
            Aggregate function = Aggregate.find(name)
                    .orElseThrow(() -> outer.invalid(call, "[" + call.name() + "] is no window function"));
            arguments = inner.aggregateArguments(function, call);
            type = function.result(arguments.isEmpty() ? Type.UNDEFINED : RelTypes.typeOf(arguments.getFirst()));
            name = function.name();
        }
        Expr.Frame frame = window.frame();
        return RelTypes.REX.makeOver(
                RelTypes.of(type),
                Aggregate.operator(name.toUpperCase(Locale.ROOT), type),
                arguments,
                inner.plan(window.partition()),
                window.order().stream().map(order -> key(inner, order)).collect(ImmutableList.toImmutableList()),
                frame == null ? RexWindowBounds.UNBOUNDED_PRECEDING : bound(frame.first()),
                frame == null ? RexWindowBounds.CURRENT_ROW : bound(frame.last()),
                RexWindowExclusion.EXCLUDE_NO_OTHER,
                frame != null && !frame.isRange(),
                true,
                false,
                call.isDistinct(),
                false);
    }

    private static RexFieldCollation key(ExpressionPlanner inner, Expr.Order order) {
        RexNode key = inner.plan(order.key());
        return key(
                inner.addresses().isAddress(order.key(), key) ? AddressOrder.key(key) : key,
                order.isDescending(),
                order.hasNullsFirst());
    }

    static RexFieldCollation key(RexNode value, boolean isDescending, boolean hasNullsFirst) {
        SqlKind nulls = hasNullsFirst ? SqlKind.NULLS_FIRST : SqlKind.NULLS_LAST;
        return new RexFieldCollation(value, isDescending ? Set.of(SqlKind.DESCENDING, nulls) : Set.of(nulls));
    }

    private static RexWindowBound bound(int rows) {
        RexNode distance = Expressions.literal((long) Math.abs(rows));
        if (Math.abs(rows) == Integer.MAX_VALUE) {
            return rows < 0 ? RexWindowBounds.UNBOUNDED_PRECEDING : RexWindowBounds.UNBOUNDED_FOLLOWING;
        }
        return rows == 0
                ? RexWindowBounds.CURRENT_ROW
                : rows < 0 ? RexWindowBounds.preceding(distance) : RexWindowBounds.following(distance);
    }
}
