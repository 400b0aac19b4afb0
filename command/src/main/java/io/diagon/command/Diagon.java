package io.diagon.command;

import io.diagon.client.RemoteFailure;
import io.diagon.cluster.BuildVersion;
import io.diagon.cluster.FeatureLevels;
import io.diagon.migration.Migrate;
import io.diagon.migration.metadata.MigrationFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Exits with 0, with 1 after a failure, and with 2 after wrong arguments. */
@Command(
        name = "diagon",
        description = "Runs and operates Diagon Search.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            Start.class,
            Status.class,
            Stop.class,
            SendRequest.class,
            Receive.class,
            Export.class,
            Migrate.class,
            Upgrade.class,
            Diagnose.class,
            Repair.class
        })
public final class Diagon {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = CommandLine.ScopeType.INHERIT,
            description = "Shows this help.")
    boolean wantsHelp;

    /** Runs one subcommand and exits the JVM. An exception becomes a message on standard error. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Diagon())
                .setExpandAtFiles(false)
                .setUsageHelpWidth(110)
                .setExecutionExceptionHandler((failure, _, _) -> {
                    System.err.println("diagon: " + describe(failure));
                    return 1;
                })
                .execute(withHelpAsOption(arguments)));
    }

    /** {@code diagon help start} means {@code diagon start --help}. */
    private static String[] withHelpAsOption(String[] arguments) {
        return arguments.length > 0 && arguments[0].equals("help")
                ? Stream.concat(Stream.of(arguments).skip(1), Stream.of("--help"))
                        .toArray(String[]::new)
                : arguments;
    }

    private static String describe(Exception failure) {
        return switch (failure) {
            case CommandFailure _, MigrationFailure _, RemoteFailure _ -> String.valueOf(failure.getMessage());
            case NoSuchFileException missing -> "no such file or directory [" + missing.getFile() + "]";
            case AccessDeniedException denied -> "this user may not use [" + denied.getFile() + "]";
            case FileSystemException _ -> "cannot use " + failure.getMessage();
            case UncheckedIOException wrapped -> describe(Objects.requireNonNull(wrapped.getCause()));
            case IOException _ when failure.getMessage() != null -> failure.getMessage();
            default -> failure.toString();
        };
    }

    @Command(name = "version", description = "Shows the version of this installation.")
    void version() {
        System.out.println(describeVersion());
    }

    static String describeVersion() {
        return "Diagon Search %s, feature levels %d to %d, Java %s, %s %s %s"
                .formatted(
                        BuildVersion.CURRENT,
                        FeatureLevels.OLDEST,
                        FeatureLevels.NEWEST,
                        Runtime.version(),
                        System.getProperty("os.name"),
                        System.getProperty("os.version"),
                        System.getProperty("os.arch"));
    }

    @Command(name = "completion", description = "Prints completions for bash and zsh: source <(diagon completion)")
    void completion() {
        System.out.println(AutoComplete.bash("diagon", new CommandLine(new Diagon())));
    }
}
