package io.diagon.azure;

import com.azure.core.http.HttpPipelineCallContext;
import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.core.http.policy.ExponentialBackoffOptions;
import com.azure.core.http.policy.HttpPipelineSyncPolicy;
import com.azure.core.http.policy.RetryOptions;
import com.azure.core.util.Configuration;
import com.azure.identity.DefaultAzureCredentialBuilder;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import io.diagon.settings.RepositorySettings;
import io.diagon.storage.BlobStore;
import io.diagon.storage.ReloadableClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Opens containers. The environment of the node names the account and its credentials, so no repository can send them
 * elsewhere.
 */
public final class AzureModule implements BlobStore.Factory {
    private static final String CONNECTION_STRING = "AZURE_STORAGE_CONNECTION_STRING";
    private static final String FILE = CONNECTION_STRING + "_FILE";
    private static final String ENDPOINT = "AZURE_STORAGE_SERVICE_ENDPOINT";

    @Override
    public BlobStore open(Map<String, String> settings, String directory, Consumer<BlobStore.Request> requests)
            throws IOException {
        return new AzureBlobStore(
                new ReloadableClient<>(() -> client(settings, requests)),
                RepositorySettings.prefix(settings, directory));
    }

    private static BlobContainerClient client(Map<String, String> settings, Consumer<BlobStore.Request> requests)
            throws IOException {
        Duration timeout = RepositorySettings.READ_TIMEOUT.in(settings);
        return account()
                .containerName(RepositorySettings.CONTAINER.in(settings))
                .httpClient(new JdkHttpClientBuilder()
                        .responseTimeout(timeout)
                        .readTimeout(timeout)
                        .writeTimeout(timeout)
                        .build())
                // The SDK would pause for four seconds, and a search may wait for the read.
                .retryOptions(new RetryOptions(new ExponentialBackoffOptions()
                        .setMaxRetries(RepositorySettings.MAX_RETRIES.in(settings))
                        .setBaseDelay(Duration.ofMillis(100))
                        .setMaxDelay(Duration.ofSeconds(5))))
                .addPolicy(new RequestCounter(requests))
                .buildClient();
    }

    private static BlobContainerClientBuilder account() throws IOException {
        Configuration environment = Configuration.getGlobalConfiguration();
        if (environment.contains(FILE)) {
            return new BlobContainerClientBuilder()
                    .connectionString(
                            Files.readString(Path.of(environment.get(FILE))).strip());
        }
        if (environment.contains(CONNECTION_STRING)) {
            return new BlobContainerClientBuilder()
                    .connectionString(environment.get(CONNECTION_STRING).strip());
        }
        if (environment.contains(ENDPOINT)) {
            return new BlobContainerClientBuilder()
                    .endpoint(environment.get(ENDPOINT))
                    .credential(new DefaultAzureCredentialBuilder().build());
        }
        throw new IOException("the data node has neither [" + CONNECTION_STRING + "] nor [" + ENDPOINT + "]");
    }

    private static final class RequestCounter extends HttpPipelineSyncPolicy {
        private final Consumer<BlobStore.Request> requests;

        RequestCounter(Consumer<BlobStore.Request> requests) {
            this.requests = requests;
        }

        @Override
        protected void beforeSendingRequest(HttpPipelineCallContext attempt) {
            boolean isListing = attempt.getHttpRequest().getUrl().getFile().contains("comp=list");
            requests.accept(
                    switch (attempt.getHttpRequest().getHttpMethod()) {
                        case PUT -> BlobStore.Request.PUT;
                        case DELETE -> BlobStore.Request.DELETE;
                        default -> isListing ? BlobStore.Request.LIST : BlobStore.Request.GET;
                    });
        }
    }
}
