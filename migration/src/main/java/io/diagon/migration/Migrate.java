package io.diagon.migration;

import picocli.CommandLine.Command;

/** The command {@code diagon migrate}. */
@Command(
        name = "migrate",
        description = "Moves a cluster of OpenSearch or Elasticsearch 7 to Diagon.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            CheckCommand.class,
            CopyCommand.class,
            FollowCommand.class,
            CompareCommand.class,
            EnableCommand.class
        })
public final class Migrate {}
