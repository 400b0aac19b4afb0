package io.diagon.migration;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.compare.Comparison;
import io.diagon.migration.compare.Page;
import io.diagon.migration.compare.Proxy;
import io.diagon.migration.compare.RequestFile;
import io.diagon.migration.compare.RequestSource;
import io.diagon.migration.metadata.MigrationFailure;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "compare",
        sortOptions = false,
        description = "Sends reads to both clusters, and writes a page about answers, latencies and sizes. "
                + "Exits with 1 if an answer differs.")
final class CompareCommand implements Callable<Integer> {
    private static final Duration PAGE_INTERVAL = Duration.ofSeconds(10);

    /** A refresh of each cluster, and a round of {@code follow}. */
    private static final Duration USUAL_LAG = Duration.ofSeconds(3);

    static final class Requests {
        @Option(
                names = "--requests",
                paramLabel = "FILE",
                description = "A request in each line: {\"method\": …, \"path\": …, \"body\": …}")
        @Nullable
        Path file;

        @Option(
                names = "--listen",
                paramLabel = "[HOST:]PORT",
                description = "Runs as a proxy of the old cluster until you stop it. Default host: 127.0.0.1")
        String address = "";
    }

    @Mixin
    Clusters clusters = new Clusters();

    @ArgGroup(multiplicity = "1")
    Requests requests = new Requests();

    @Option(names = "--report", paramLabel = "FILE", description = "The page. Default: ${DEFAULT-VALUE}")
    Path report = Path.of("diagon-compare.html");

    @Override
    public Integer call() throws IOException, InterruptedException {
        RemoteCluster old = clusters.old();
        Comparison comparison =
                new Comparison(old, clusters.diagon(), requests.file == null ? USUAL_LAG : Duration.ZERO);
        comparison.page().write(report); // a wrong path fails before the work
        return compareAll(
                requests.file == null ? listen(old, comparison) : new RequestFile(requests.file, comparison),
                comparison);
    }

    private Proxy listen(RemoteCluster old, Comparison comparison) throws IOException {
        try {
            Proxy proxy = new Proxy(address(), old, comparison);
            System.out.println("Listening on port " + proxy.port()
                    + ". Send the requests of your application here, and end with Ctrl-C.");
            return proxy;
        } catch (BindException taken) {
            throw new MigrationFailure("--listen cannot use [" + requests.address + "]: " + taken.getMessage(), taken);
        }
    }

    /** After Ctrl-C, the process ends only when the page is written. */
    private int compareAll(RequestSource source, Comparison comparison) throws IOException, InterruptedException {
        AtomicBoolean isStopped = new AtomicBoolean();
        CompletableFuture<Integer> status = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            isStopped.set(true);
            Runtime.getRuntime().halt(status.join());
        }));
        try {
            String last = "";
            long next = System.nanoTime() + PAGE_INTERVAL.toNanos();
            while (!isStopped.get() && source.compareSome()) {
                if (System.nanoTime() - next > 0) {
                    last = update(comparison.page(), last);
                    next = System.nanoTime() + PAGE_INTERVAL.toNanos();
                }
            }
            source.stop();
            status.complete(end(comparison));
        } finally {
            status.complete(1);
        }
        return status.join();
    }

    private String update(Page page, String last) throws IOException {
        page.write(report);
        if (!page.summary().equals(last)) {
            System.out.println(page.summary());
        }
        return page.summary();
    }

    private int end(Comparison comparison) throws IOException {
        Page page = comparison.page();
        page.write(report);
        System.out.println(page.text() + "\nThe page is " + report.toAbsolutePath());
        return comparison.isEqual() ? 0 : 1;
    }

    private InetSocketAddress address() {
        Matcher parts = Pattern.compile("(?:(.+):)?(\\d{1,5})").matcher(requests.address);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > Character.MAX_VALUE) {
            throw new MigrationFailure("--listen needs a port, or HOST:PORT");
        }
        return new InetSocketAddress(
                Objects.requireNonNullElse(parts.group(1), "127.0.0.1"), Integer.parseInt(parts.group(2)));
    }
}
