package io.diagon.benchmarks.cluster;

import io.diagon.benchmarks.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A cluster of separate JVMs that {@code bin/local-cluster} runs in a temporary directory. Data nodes have a heap of 256 MB. */
public final class LocalCluster implements AutoCloseable {
    private final Path directory;
    private final String url;

    private LocalCluster(Path directory, String url) {
        this.directory = directory;
        this.url = url;
    }

    /** @param options of {@code bin/local-cluster start} */
    public static LocalCluster start(int dataNodes, String... options) throws IOException {
        Path directory = Files.createTempDirectory("diagon-benchmark");
        Stream<String> start = Stream.of(
                "start", "--data-nodes", Integer.toString(dataNodes), "--port", "0", "--dir", directory.toString());
        return new LocalCluster(
                directory,
                run(Stream.concat(start, Stream.of(options)).toArray(String[]::new))
                        .strip());
    }

    /** With security, it logs in as {@code admin}. */
    public Endpoint endpoint() throws IOException {
        if (!url.startsWith("https:")) {
            return new Endpoint(url);
        }
        try (InputStream authority = Files.newInputStream(directory.resolve("security/ca/ca.crt"))) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(authority));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return new Endpoint(url, tls)
                    .as(
                            "admin",
                            Files.readString(directory.resolve("security/admin-password"))
                                    .strip());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Process ids by node name. */
    public Map<String, Long> processes() throws IOException {
        Map<String, Long> processes = new TreeMap<>();
        for (String line : run("status", "--dir", directory.toString()).lines().toList()) {
            String[] columns = line.split("\\s+", -1);
            processes.put(columns[0], Long.valueOf(columns[1]));
        }
        return processes;
    }

    /** Returns {@link System#nanoTime} of the moment when the node had stopped. */
    public long restart(String node) throws IOException {
        run("stop-node", node, "--dir", directory.toString());
        long stopped = System.nanoTime();
        run("start-node", node, "--dir", directory.toString());
        return stopped;
    }

    @Override
    public void close() throws IOException {
        run("stop", "--dir", directory.toString());
        Directories.remove(directory);
    }

    private static String run(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("bin/local-cluster"));
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile("local-cluster", ".out");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .redirectOutput(output.toFile())
                    .start();
            int code = process.waitFor();
            if (code != 0) {
                throw new IOException("bin/local-cluster failed with " + code + ": " + command);
            }
            return Files.readString(output, StandardCharsets.UTF_8);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for bin/local-cluster", e);
        } finally {
            Files.delete(output);
        }
    }
}
