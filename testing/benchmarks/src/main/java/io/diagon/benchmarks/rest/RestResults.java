package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Percentiles;
import io.diagon.benchmarks.rest.RequestClass.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All results of one run of {@link RestBenchmark}.
 *
 * @param resources figures of indexing and of the size on disk
 * @param classes the classes whose answers are comparable
 */
record RestResults(List<Figure> resources, List<AnswerCheck> checks, List<ClassResult> classes) {
    List<ClassResult> of(Group group) {
        Set<String> names = checks.stream()
                .map(AnswerCheck::checked)
                .filter(each -> each.group() == group)
                .map(RequestClass::name)
                .collect(Collectors.toSet());
        return classes.stream().filter(each -> names.contains(each.name())).toList();
    }

    /** Every figure in which Diagon is worse. */
    List<Figure> losses() {
        List<Figure> all = new ArrayList<>(resources);
        for (ClassResult each : classes) {
            Turn theirs = each.total().baseline();
            Turn ours = each.total().diagon();
            all.add(Figure.moreIsBetter(each.name() + ": requests a second", theirs.perSecond(), ours.perSecond()));
            all.add(Figure.lessIsBetter(each.name() + ": CPU µs a request", theirs.cpuMicros(), ours.cpuMicros()));
            OptionalDouble theirTail = Percentiles.milliseconds(theirs.micros(), 99);
            OptionalDouble ourTail = Percentiles.milliseconds(ours.micros(), 99);
            if (theirTail.isPresent() && ourTail.isPresent()) {
                all.add(Figure.lessIsBetter(each.name() + ": p99 ms", theirTail.getAsDouble(), ourTail.getAsDouble()));
            }
        }
        return all.stream().filter(figure -> figure.ratio() < 1).toList();
    }

    /** One line for each turn, with values separated by tabs. */
    String raw() {
        StringBuilder text = new StringBuilder("class\tround\tside\trequests\tseconds\tcpu_seconds\tp50_ms\tp99_ms\n");
        for (ClassResult each : classes) {
            for (int round = 0; round < each.rounds().size(); round++) {
                for (int side = 0; side < 2; side++) {
                    Turn turn = each.rounds().get(round).get(side);
                    text.append(String.format(
                            Locale.ROOT,
                            "%s\t%d\t%s\t%d\t%.4f\t%.2f\t%s\t%s\n",
                            each.name(),
                            round + 1,
                            side == 0 ? "baseline" : "diagon",
                            turn.requests(),
                            turn.seconds(),
                            turn.cpuSeconds(),
                            turn.percentile(50),
                            turn.percentile(99)));
                }
            }
        }
        return text.toString();
    }
}
