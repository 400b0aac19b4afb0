package io.diagon.benchmarks.rest;

import java.util.List;

/**
 * A quantity of both sides.
 *
 * @param ratio above 1 if Diagon is better
 */
record Figure(String name, double baseline, double diagon, double ratio) {
    static Figure moreIsBetter(String name, double baseline, double diagon) {
        return new Figure(name, baseline, diagon, diagon / baseline);
    }

    static Figure lessIsBetter(String name, double baseline, double diagon) {
        return new Figure(name, baseline, diagon, baseline / diagon);
    }

    static List<Figure> ofIndexing(int documents, Sides<Indexing.Cost> costs) {
        Indexing.Cost theirs = costs.baseline();
        Indexing.Cost ours = costs.diagon();
        return List.of(
                moreIsBetter("documents indexed a second", documents / theirs.seconds(), documents / ours.seconds()),
                moreIsBetter(
                        "documents a second of CPU, merges included",
                        documents / theirs.cpuSeconds(),
                        documents / ours.cpuSeconds()),
                lessIsBetter("seconds of the merge into one segment", theirs.mergeSeconds(), ours.mergeSeconds()));
    }
}
