package io.diagon.migration;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.copy.Check;
import io.diagon.migration.metadata.Catalog;
import io.diagon.migration.metadata.Report;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "check",
        sortOptions = false,
        description = {
            "Says what works in Diagon, what works after a change, and what blocks. Exits with 1 if something blocks.",
            "It changes neither cluster: a temporary Diagon on this machine judges the definitions. With --to, "
                    + "it also finds names that are taken."
        })
final class CheckCommand implements Callable<Integer> {
    @Mixin
    Clusters clusters = new Clusters();

    @Mixin
    SourceOptions source = new SourceOptions();

    @Option(
            names = "-E",
            paramLabel = "KEY=VALUE",
            description = "A setting of the temporary Diagon, such as diagon.path.dictionaries.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Report report = new Report();
        Catalog catalog = source.inspect(clusters, report).catalog();
        RemoteCluster target = clusters.to == null ? null : clusters.diagon();
        boolean needsSecurity =
                catalog.definitions().stream().anyMatch(each -> each.kind().needsSecurity());
        new Check(TrialCluster.start(needsSecurity, settings), target).run(catalog, report);
        report.print();
        return report.isBlocking() ? 1 : 0;
    }
}
