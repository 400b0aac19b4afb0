package io.diagon.migration;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.destination.Journal;
import io.diagon.migration.destination.Target;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.migration.metadata.Report;
import io.diagon.migration.metadata.Selection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "enable",
        sortOptions = false,
        description = {
            "Enables the copied monitors, workflows, transforms and rollups that ran in the old cluster.",
            "They run with your permissions. Exits with 1 if Diagon refuses one."
        })
final class EnableCommand implements Callable<Integer> {
    @Mixin
    Clusters clusters = new Clusters();

    @Mixin
    TargetOptions options = new TargetOptions();

    @Option(
            names = "--exclude",
            split = ",",
            paramLabel = "NAME",
            description = "Stays disabled, such as monitor:ID or rollup:*")
    List<String> excluded = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        RemoteCluster diagon = clusters.diagon();
        try (Journal journal = options.openJournal(diagon)) {
            Target target = new Target(diagon, journal);
            if (!target.hasWaitingJobs()) {
                throw new MigrationFailure("no job waits. If copy had a --state, give it here too");
            }
            Report report = new Report();
            target.enableJobs(new Selection(List.of(), excluded, List.of(), ""), report);
            report.print();
            return report.isBlocking() ? 1 : 0;
        }
    }
}
