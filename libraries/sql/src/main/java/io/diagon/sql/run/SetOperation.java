package io.diagon.sql.run;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.calcite.sql.SqlKind;

/** {@code UNION}, {@code INTERSECT} and {@code EXCEPT}. Only a union may keep duplicates. */
public record SetOperation(SqlKind kind, boolean keepsDuplicates, List<Operator> inputs) implements Operator {
    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        List<Set<List<Object>>> others = kind == SqlKind.UNION
                ? List.of()
                : inputs.stream()
                        .skip(1)
                        .map(input -> input.collect(execution, "set").stream()
                                .map(Arrays::asList)
                                .collect(Collectors.toSet()))
                        .toList();
        Set<List<Object>> seen = new HashSet<>();
        boolean[] goesOn = {true};
        for (Operator input : kind == SqlKind.UNION ? inputs : inputs.subList(0, 1)) {
            input.run(execution, row -> {
                List<Object> values = Arrays.asList(row);
                boolean isWanted =
                        others.stream().allMatch(other -> other.contains(values) == (kind == SqlKind.INTERSECT));
                if (isWanted && (keepsDuplicates || seen.add(values))) {
                    goesOn[0] = sink.test(keepsDuplicates ? row : execution.keep(row, "set"));
                }
                return goesOn[0];
            });
            if (!goesOn[0]) {
                return;
            }
        }
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("type", kind.lowerName + (keepsDuplicates ? " all" : ""));
    }
}
