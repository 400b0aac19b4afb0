package io.diagon.api;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.hash.Hashing;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import io.diagon.testing.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Emulators of the object stores of clouds. Each call creates an empty bucket, and returns its name. */
final class CloudEmulators {
    private static final String ACCOUNT = "diagon";
    private static final byte[] KEY = new byte[32];

    private static @Nullable RestClient azurite;

    private CloudEmulators() {}

    /** Azurite runs until this JVM ends, and all data nodes in this JVM use it. */
    static synchronized String azureContainer() {
        if (azurite == null) {
            azurite = startAzurite();
        }
        // An account SAS, as "Create an account SAS" of Azure's REST reference defines it.
        String signed = ACCOUNT + "\nw\nb\nc\n\n2099-01-01\n\n\n2019-12-12\n";
        String signature = Base64.getEncoder()
                .encodeToString(Hashing.hmacSha256(KEY)
                        .hashString(signed, StandardCharsets.UTF_8)
                        .asBytes());
        String name = UUID.randomUUID().toString();
        azurite.text(
                "PUT",
                "/%s?restype=container&sp=w&ss=b&srt=c&se=2099-01-01&sv=2019-12-12&sig=%s"
                        .formatted(name, URLEncoder.encode(signature, StandardCharsets.UTF_8)),
                "");
        return name;
    }

    private static RestClient startAzurite() {
        Tools.requirePrograms("node", "npm");
        String programs = Tools.run(Map.of(), List.of(Repository.ROOT + "/scripts/azurite"))
                .strip();
        int port = StandaloneCluster.freePorts(1).getFirst();
        String key = Base64.getEncoder().encodeToString(KEY);
        ProcessBuilder command = new ProcessBuilder(
                programs + "/azurite-blob",
                "--blobPort=" + port,
                "--inMemoryPersistence",
                "--skipApiVersionCheck",
                "--disableTelemetry",
                "--silent");
        command.environment().put("AZURITE_ACCOUNTS", ACCOUNT + ":" + key);
        try {
            Process process = command.redirectErrorStream(true).start();
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
            if (process.inputReader().lines().peek(System.out::println).noneMatch(line -> line.contains("listens"))) {
                throw new IOException("Azurite did not start");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String endpoint = "http://127.0.0.1:" + port + "/" + ACCOUNT;
        System.setProperty(
                "AZURE_STORAGE_CONNECTION_STRING",
                "AccountName=%s;AccountKey=%s;BlobEndpoint=%s".formatted(ACCOUNT, key, endpoint));
        return new RestClient(endpoint);
    }

    /** Skips the test unless an emulator runs. */
    static String googleBucket() {
        String emulator = System.getenv("STORAGE_EMULATOR_HOST");
        assumeTrue(emulator != null, "STORAGE_EMULATOR_HOST names no emulator of Google Cloud Storage");
        String name = UUID.randomUUID().toString();
        new RestClient(emulator).post("/storage/v1/b?project=test", "{\"name\": \"" + name + "\"}");
        return name;
    }
}
