package io.diagon.sql.plan;

import io.diagon.error.SearchException;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The columns that the expressions of one query can name: those of its input, and then those of the queries around it.
 */
public final class Scope {
    private static final int MAX_PARTS = 64;

    private final Planning planning;
    private final List<Relation.Column> columns;
    private final RelDataType rowType;
    private final @Nullable Scope outer;
    private Map<String, RexNode> variables = Map.of();

    /** Stands for the current row within subqueries. */
    private @Nullable RexCorrelVariable correlation;

    public Scope(Planning planning, List<Relation.Column> columns, RelDataType rowType, @Nullable Scope outer) {
        this.planning = planning;
        this.columns = columns;
        this.rowType = rowType;
        this.outer = outer;
    }

    List<Relation.Column> columns() {
        return columns;
    }

    RexNode reference(int column) {
        return RexInputRef.of(column, rowType);
    }

    /**
     * Returns the position of a column of the input, or -1. A name without a table wins, because the name of a field
     * may have dots.
     */
    public int find(Expr.Name name) {
        String text = name.toString();
        List<Predicate<Relation.Column>> ways =
                List.of(column -> column.name().equals(text), column -> column.hasQualifiedName(text));
        for (Predicate<Relation.Column> matches : ways) {
            int[] found = IntStream.range(0, columns.size())
                    .filter(i -> matches.test(columns.get(i)))
                    .toArray();
            if (found.length > 1) {
                throw planning.text().invalid(name.offset(), "the field [" + text + "] is ambiguous: name its table");
            } else if (found.length == 1) {
                return found[0];
            }
        }
        return -1;
    }

    /** Like {@link #find}, and fails if no column has the name. */
    public int position(Expr.Name name) {
        int column = find(name);
        if (column < 0) {
            throw unknown(name);
        }
        return column;
    }

    /** Plans the body of a lambda. Its variables hide the fields with their names. */
    public RexNode with(Map<String, RexNode> more, Supplier<RexNode> body) {
        Map<String, RexNode> before = variables;
        variables = new HashMap<>(before);
        variables.putAll(more);
        RexNode result = body.get();
        variables = before;
        return result;
    }

    /** Tries lambda variables, own columns, outer columns and object members, in this order; empty: unknown. */
    public Optional<RexNode> resolve(Expr.Name name) {
        RexNode variable = variables.get(name.parts().getFirst());
        if (variables.containsKey(name.toString())) {
            return Optional.of(variables.get(name.toString()));
        } else if (variable != null) {
            return Optional.of(Expressions.member(
                    variable, name.toString().substring(name.parts().getFirst().length() + 1)));
        }
        for (Scope scope = this; scope != null; scope = scope.outer) {
            int column = scope.find(name);
            if (column >= 0) {
                return Optional.of(
                        scope == this ? reference(column) : RelTypes.REX.makeFieldAccess(scope.correlation(), column));
            }
        }
        return member(name);
    }

    /** A member of an object that has no column of its own, such as one of a {@code flat_object}. */
    private Optional<RexNode> member(Expr.Name name) {
        List<String> parts = List.of(name.toString().split("\\.", MAX_PARTS)); // backticks may enclose the whole path
        for (int length = parts.size() - 1; length > 0; length--) {
            int column = find(new Expr.Name(parts.subList(0, length), name.offset()));
            // An object of an index has a column for each of its fields, so another member is a mistake.
            String prefix = column < 0 ? "" : columns.get(column).name() + ".";
            if (column >= 0
                    && columns.stream()
                            .noneMatch(each -> prefix.equals(each.table() + ".")
                                    && !each.table().equals(columns.get(column).table()))
                    && RelTypes.typeOf(reference(column)) == Type.STRUCT
                    && columns.stream()
                            .noneMatch(each -> !each.isInStar() && each.name().startsWith(prefix))) {
                String path = String.join(".", parts.subList(length, parts.size()));
                return Optional.of(Expressions.member(reference(column), path));
            }
        }
        return Optional.empty();
    }

    /** Creates the ILLEGAL_ARGUMENT error for an unknown field. It may suggest a column of this scope. */
    public SearchException unknown(Expr.Name name) {
        List<String> names = columns.stream()
                .flatMap(column -> Stream.of(column.name(), column.table() + "." + column.name()))
                .toList();
        return planning.unknown("field", name.toString(), names, name.offset());
    }

    private RexCorrelVariable correlation() {
        if (correlation == null) {
            correlation = (RexCorrelVariable)
                    RelTypes.REX.makeCorrel(rowType, planning.calcite().createCorrel());
        }
        return correlation;
    }

    /**
     * Returns the variable that subqueries have used since the last call. It belongs to the node with these subqueries.
     */
    public Set<CorrelationId> takeCorrelations() {
        Set<CorrelationId> used = correlation == null ? Set.of() : Set.of(correlation.id);
        correlation = null;
        return used;
    }
}
