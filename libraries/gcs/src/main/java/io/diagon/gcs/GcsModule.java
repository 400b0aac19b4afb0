package io.diagon.gcs;

import com.google.auth.oauth2.GoogleCredentials;
import com.google.cloud.NoCredentials;
import com.google.cloud.http.HttpTransportOptions;
import com.google.cloud.storage.HttpStorageOptions;
import com.google.cloud.storage.Storage;
import com.google.cloud.storage.StorageOptions;
import com.google.cloud.storage.StorageRetryStrategy;
import io.diagon.settings.RepositorySettings;
import io.diagon.storage.BlobStore;
import io.diagon.storage.ReloadableClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** Opens buckets with the application default credentials of the node, or without any on an emulator. */
public final class GcsModule implements BlobStore.Factory {
    @Override
    public BlobStore open(Map<String, String> settings, String directory, Consumer<BlobStore.Request> requests)
            throws IOException {
        return new GcsBlobStore(
                new ReloadableClient<>(() -> client(settings)),
                RepositorySettings.BUCKET.in(settings),
                RepositorySettings.prefix(settings, directory),
                requests);
    }

    private static Storage client(Map<String, String> settings) throws IOException {
        int timeout = Math.clamp(RepositorySettings.READ_TIMEOUT.in(settings).toMillis(), 1, Integer.MAX_VALUE);
        HttpStorageOptions.Builder options = StorageOptions.http()
                .setProjectId("unused") // objects need no project, and the search for one takes requests
                .setTransportOptions(HttpTransportOptions.newBuilder()
                        .setReadTimeout(timeout)
                        .build())
                // By default, the client repeats only conditional writes.
                .setStorageRetryStrategy(StorageRetryStrategy.getUniformStorageRetryStrategy())
                .setRetrySettings(StorageOptions.getDefaultRetrySettings().toBuilder()
                        .setMaxAttempts(RepositorySettings.MAX_RETRIES.in(settings) + 1)
                        .setInitialRetryDelayDuration(Duration.ofMillis(100))
                        .setTotalTimeoutDuration(Duration.ZERO)
                        .build());
        String emulator = System.getenv("STORAGE_EMULATOR_HOST");
        if (emulator == null) {
            options.setCredentials(credentials());
        } else {
            options.setHost(emulator).setCredentials(NoCredentials.getInstance());
        }
        return options.build().getService();
    }

    /** The library keeps the default credentials for the life of the process, so this method reads their file. */
    private static GoogleCredentials credentials() throws IOException {
        String file = System.getenv().getOrDefault("GOOGLE_APPLICATION_CREDENTIALS", "");
        if (file.isEmpty()) {
            return GoogleCredentials.getApplicationDefault();
        }
        try (InputStream key = Files.newInputStream(Path.of(file))) {
            return GoogleCredentials.fromStream(key);
        }
    }
}
