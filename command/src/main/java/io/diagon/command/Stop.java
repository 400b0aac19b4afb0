package io.diagon.command;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "stop",
        description = "Stops the node, and waits until it has ended. A data node hands its primaries over first.")
final class Stop implements Callable<Integer> {
    @Mixin
    NodeDirectory directory = new NodeDirectory();

    @Option(names = "--kill", description = "Ends it at once. No acknowledged write is lost.")
    boolean kills;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ProcessHandle process = directory.process().orElse(null);
        if (process == null) {
            System.out.println("No node runs in " + directory.path());
            return 0;
        }
        if (!(kills ? process.destroyForcibly() : process.destroy())) {
            throw new CommandFailure("this user cannot stop the process [" + process.pid() + "]");
        }
        while (directory.process().isPresent()) {
            Thread.sleep(Duration.ofMillis(50));
        }
        System.out.println("The node has stopped.");
        return 0;
    }
}
