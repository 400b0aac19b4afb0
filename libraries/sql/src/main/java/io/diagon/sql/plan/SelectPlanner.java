package io.diagon.sql.plan;

import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Select;
import io.diagon.sql.value.RelTypes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Plans the clauses of one {@code SELECT} in their order: where, groups, having, columns, distinct, order and limit. It
 * is used once.
 */
final class SelectPlanner {

    private final Select.Core select;
    private final Relation input;
    private final ExpressionPlanner plain;
    private final Grouping grouping;
    private final Map<String, Expr> aliases = new HashMap<>();
    private final List<Select.Item> items = new ArrayList<>();
    /** The positions of the keys of ORDER BY that are IP addresses. */
    private final Set<Integer> sortedAddresses = new HashSet<>();

    SelectPlanner(QueryPlanner queries, Select.Core select, Relation input, @Nullable Scope outer) {
        this.select = select;
        this.input = input;
        this.plain = queries.expressions(input.columns(), input.node().getRowType(), outer);
        this.grouping = new Grouping(input.columns().size());
        select.items().stream()
                .filter(item -> !item.alias().isEmpty())
                .forEach(item -> aliases.putIfAbsent(item.alias(), item.value()));
    }

    Relation plan() {
        NestedCalls nested = new NestedCalls(plain);
        RelNode node = nested.rows(input.node(), select);
        select.items().stream().flatMap(nested::items).forEach(this::expand);
        ExpressionPlanner full = plain.with(aliases, grouping, true);
        List<Set<RexNode>> sets = addKeys();
        if (!select.groups().isEmpty()) {
            items.removeIf(item -> item.value() instanceof Expr.Column column && !grouping.isKey(plain.plan(column)));
        }
        List<RexNode> values = new ArrayList<>(items.stream()
                .map(item -> full.with(Map.of(), grouping, true).plan(item.value()))
                .toList());
        List<Relation.Column> columns = IntStream.range(0, items.size())
                .mapToObj(i -> column(items.get(i), values.get(i)))
                .toList();
        List<RelFieldCollation> order = order(full, values);
        RexNode having = select.having() == null
                ? null
                : plain.with(aliases, grouping, false).condition(select.having());
        Set<CorrelationId> correlations = plain.scope().takeCorrelations();
        if (!grouping.isEmpty()) {
            node = grouping.apply(node, correlations, sets);
            values.replaceAll(value -> overGroups(value, correlations));
            having = having == null ? null : overGroups(having, correlations);
        }
        Set<CorrelationId> remaining = grouping.isEmpty() ? correlations : Set.of();
        node = Relation.project(having == null ? node : Relation.filter(node, having, remaining), values, remaining);
        if (select.isDistinct()) {
            node = LogicalAggregate.create(node, List.of(), ImmutableBitSet.range(values.size()), null, List.of());
        }
        if (!order.isEmpty() || select.tail().offset() > 0 || select.tail().limit() >= 0) {
            node = sort(node, order);
        }
        Relation all = new Relation(node, columns);
        return node.getRowType().getFieldCount() == columns.size()
                ? all
                : new Relation(Relation.project(node, all.references(columns.size()), Set.of()), columns);
    }

    /** Returns the sets of keys to group by. Only {@code ROLLUP} makes several, and each reads the rows again. */
    private List<Set<RexNode>> addKeys() {
        List<Set<RexNode>> sets = new ArrayList<>(List.of(new HashSet<>()));
        for (Expr group : select.groups()) {
            if (group instanceof Expr.Call rollup && rollup.name().equals("rollup")) {
                plain.checkArguments(rollup, 1, Integer.MAX_VALUE);
                List<Set<RexNode>> finest = List.copyOf(sets);
                for (Expr key : rollup.arguments()) {
                    for (Set<RexNode> set : finest) {
                        plain.planning().countTable();
                        sets.add(finest.size(), new HashSet<>(set));
                    }
                    addKey(key, finest);
                }
            } else {
                addKey(group, sets);
            }
        }
        return sets;
    }

    private void addKey(Expr group, List<Set<RexNode>> sets) {
        // Tableau groups by the position of an aggregate, and means no group.
        RexNode key =
                plain.with(aliases, grouping, false).plan(byPosition(group).orElse(group));
        if (!grouping.hasAggregate(key)) {
            grouping.addKey(key);
            sets.forEach(set -> set.add(key));
        }
    }

    /** Appends the keys of addresses. */
    private RelNode sort(RelNode rows, List<RelFieldCollation> order) {
        List<RexNode> columns = new ArrayList<>(RelTypes.REX.identityProjects(rows.getRowType()));
        List<RelFieldCollation> keys = new ArrayList<>();
        for (RelFieldCollation key : order) {
            boolean isAddress = sortedAddresses.contains(key.getFieldIndex());
            keys.add(isAddress ? key.withFieldIndex(columns.size()) : key);
            if (isAddress) {
                columns.add(AddressOrder.key(columns.get(key.getFieldIndex())));
            }
        }
        return Relation.sort(
                sortedAddresses.isEmpty() ? rows : Relation.project(rows, columns, Set.of()),
                keys,
                select.tail().offset(),
                select.tail().limit());
    }

    private void expand(Select.Item item) {
        if (item.value() instanceof Expr.Star(String table, int offset)) {
            int before = items.size();
            for (int i = 0; i < input.columns().size(); i++) {
                Relation.Column column = input.columns().get(i);
                if (column.isInStar() && (table.isEmpty() ? !column.name().isEmpty() : table.equals(column.table()))) {
                    items.add(new Select.Item(new Expr.Column(i, offset), column.title(), ""));
                }
            }
            // An index without fields has rows without columns.
            if (items.size() == before
                    && (select.from() == null
                            || (!table.isEmpty()
                                    && input.columns().stream().noneMatch(column -> table.equals(column.table()))))) {
                throw plain.invalid(item.value(), "the star stands for no column");
            }
        } else {
            items.add(item);
        }
    }

    private Optional<Expr> byPosition(Expr expression) {
        if (!(expression instanceof Expr.Literal(Long position, int _))) {
            return Optional.empty();
        }
        if (position < 1 || position > items.size()) {
            throw plain.invalid(expression, "the select list has no column [" + position + "]");
        }
        return Optional.of(items.get(position.intValue() - 1).value());
    }

    /** A field is called by its name without its table, and any other expression by its text. */
    private Relation.Column column(Select.Item item, RexNode value) {
        int field = item.value() instanceof Expr.Name name ? plain.scope().find(name) : -1;
        String title = field >= 0 ? input.columns().get(field).title() : item.text();
        return new Relation.Column(
                "", item.alias().isEmpty() ? title : item.alias(), title, plain.label(item.value(), value), true);
    }

    /** Adds the keys that are not selected to the values. Here an alias wins over a field. */
    private List<RelFieldCollation> order(ExpressionPlanner expressions, List<RexNode> values) {
        Map<Integer, RelFieldCollation> keys = new LinkedHashMap<>();
        for (Expr.Order order : select.tail().order()) {
            Expr aliased = order.key() instanceof Expr.Name name ? aliases.get(name.toString()) : null;
            Expr meant = aliased != null ? aliased : byPosition(order.key()).orElse(order.key());
            RexNode key = expressions.plan(meant);
            if (!values.contains(key) && select.isDistinct()) {
                throw plain.invalid(order.key(), "with DISTINCT, a key of ORDER BY must be in the select list");
            } else if (!values.contains(key)) {
                values.add(key);
            }
            if (expressions.addresses().isAddress(meant, key)) {
                sortedAddresses.add(values.indexOf(key));
            }
            keys.computeIfAbsent(
                    values.indexOf(key),
                    column -> Relation.sortKey(column, order.isDescending(), order.hasNullsFirst()));
        }
        return List.copyOf(keys.values());
    }

    private RexNode overGroups(RexNode expression, Set<CorrelationId> correlations) {
        Expr place = select.items().getFirst().value();
        RexNode rewritten = grouping.rewrite(
                expression,
                column -> plain.invalid(
                        place,
                        "the field [" + input.columns().get(column).title()
                                + "] must be in GROUP BY or in an aggregate"));
        rewritten.accept(new RexShuttle() {
            @Override
            public RexNode visitSubQuery(RexSubQuery subquery) {
                if (!Collections.disjoint(RelOptUtil.getVariablesUsed(subquery.rel), correlations)) {
                    throw plain.invalid(place, "a subquery that uses the columns of a group is not supported");
                }
                return super.visitSubQuery(subquery);
            }
        });
        return rewritten;
    }
}
