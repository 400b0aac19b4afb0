package io.diagon.migration;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.copy.Copy;
import io.diagon.migration.destination.Journal;
import io.diagon.migration.destination.Target;
import io.diagon.migration.metadata.Report;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "copy",
        sortOptions = false,
        description = {
            "Copies definitions and documents, and compares counts and checksums. "
                    + "Exits with 1 if something blocks or differs.",
            "After an interruption, the same command goes on."
        })
final class CopyCommand implements Callable<Integer> {
    @Mixin
    Clusters clusters = new Clusters();

    @Mixin
    SourceOptions source = new SourceOptions();

    @Mixin
    TargetOptions options = new TargetOptions();

    @Override
    public Integer call() throws IOException {
        RemoteCluster diagon = clusters.diagon();
        try (Journal journal = options.openJournal(diagon)) {
            Report report = new Report();
            Target target = new Target(diagon, journal);
            Copy copy = new Copy(source.inspect(clusters, report), target, options.workers());
            target.remember(source.selection());
            return copy.run(report) ? 0 : 1;
        }
    }
}
