package io.diagon.sql.plan;

import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Times;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/** Lets a query compare a date field with a text in the format of its mapping, such as {@code '03-Jan-24'}. */
record DateLiterals(Planning planning, Scope scope) {
    /** Returns the operands of a comparison, with timestamps for such texts. */
    List<RexNode> read(List<RexNode> operands) {
        for (RexNode operand : operands) {
            if (operand instanceof RexInputRef column
                    && column.getIndex() < scope.columns().size()
                    && RelTypes.typeOf(column).isTemporal()) {
                return operands.stream().map(each -> read(each, column)).toList();
            }
        }
        return operands;
    }

    /** The formats of SQL come first. A text that two indices read differently stays an error. */
    private RexNode read(RexNode operand, RexInputRef column) {
        if (!(RelTypes.constant(operand) instanceof String text) || Times.hasFormOfSql(text)) {
            return operand;
        }
        String field = scope.columns().get(column.getIndex()).title();
        List<Instant> times = planning.resolvedTables()
                .flatMap(table -> table.readDate(field, text).stream())
                .distinct()
                .toList();
        planning.execution().step();
        return times.size() != 1
                ? operand
                : Expressions.convert(
                        Expressions.literal(LocalDateTime.ofInstant(times.getFirst(), ZoneOffset.UTC)),
                        RelTypes.typeOf(column));
    }
}
