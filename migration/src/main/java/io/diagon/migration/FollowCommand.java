package io.diagon.migration;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.destination.Journal;
import io.diagon.migration.destination.Target;
import io.diagon.migration.follow.Follow;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.migration.metadata.Selection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "follow",
        sortOptions = false,
        description = {
            "Repeats the changes of the old cluster after a copy, until you stop it. Prints the lag, "
                    + "and \"equal\" when there are no more writes.",
            "It moves the same things as the last copy. Policies and final pipelines pause in Diagon until --finish."
        })
final class FollowCommand implements Callable<Integer> {
    @Mixin
    Clusters clusters = new Clusters();

    @Mixin
    TargetOptions options = new TargetOptions();

    @Option(
            names = "--exclude",
            paramLabel = "[KIND:]PATTERN",
            split = ",",
            description = "Leaves these things out too.")
    List<String> excluded = new ArrayList<>();

    @Option(
            names = "--finish",
            description = "Waits until the old cluster has no more writes, and ends the migration. "
                    + "Exits with 1 if they differ.")
    boolean finishes;

    @Option(names = "--force", description = "With --finish, ends the migration even if the clusters differ.")
    boolean isForced;

    @Override
    public Integer call() throws IOException, InterruptedException {
        RemoteCluster diagon = clusters.diagon();
        try (Journal journal = options.openJournal(diagon)) {
            Target target = new Target(diagon, journal);
            Selection copied = target.selection()
                    .orElseThrow(() -> new MigrationFailure(
                            "no migration to this Diagon is open: run diagon migrate copy, with the same --state"));
            Selection selection = new Selection(
                    copied.indices(),
                    Stream.concat(copied.excluded().stream(), excluded.stream())
                            .distinct()
                            .toList(),
                    copied.partial(),
                    copied.usersFile());
            target.remember(selection);
            Follow follow = new Follow(clusters.old(), target, options.workers(), selection);
            if (finishes) {
                return follow.finish(isForced) ? 0 : 1;
            }
            follow.run();
            return 0;
        }
    }
}
