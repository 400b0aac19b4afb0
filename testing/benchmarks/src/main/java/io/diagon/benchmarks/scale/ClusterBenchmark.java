package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.Machine;
import io.diagon.testing.LocalCluster;
import java.io.IOException;

/** Sends the same requests to the same log lines on different numbers of data nodes, and prints Markdown tables. */
public final class ClusterBenchmark {
    private ClusterBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        ScaleOptions options = ScaleOptions.parse(arguments);
        System.out.printf("%s %,d log lines.%n%n", Machine.description(), options.documents());
        AnswerCheck answers = new AnswerCheck();
        if (options.share() > 0) {
            new ThroughputTable(options, answers).print();
        } else {
            try (LocalCluster cluster = LocalCluster.startForMeasurement(options.mostNodes())) {
                new CpuTable(options, answers, cluster).print();
            }
        }
        answers.requireNoFailure();
    }
}
