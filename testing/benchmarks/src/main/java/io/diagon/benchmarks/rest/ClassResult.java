package io.diagon.benchmarks.rest;

import java.util.List;

/**
 * The measurement of a class of requests. With ratios above 1, Diagon is better.
 *
 * @param variants number of different requests
 */
record ClassResult(String name, int variants, List<Sides<Turn>> rounds) {
    Sides<Turn> total() {
        return Sides.of(side ->
                rounds.stream().map(round -> round.get(side)).reduce(Turn::plus).orElseThrow());
    }

    /** The result of one of the rounds. */
    ClassResult round(int number) {
        return new ClassResult(name, variants, List.of(rounds.get(number)));
    }

    double rateRatio() {
        Sides<Turn> total = total();
        return total.diagon().perSecond() / total.baseline().perSecond();
    }

    double cpuRatio() {
        Sides<Turn> total = total();
        return total.baseline().cpuMicros() / total.diagon().cpuMicros();
    }
}
