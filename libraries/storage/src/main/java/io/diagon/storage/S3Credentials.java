package io.diagon.storage;

import java.io.IOException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;

/** The credentials that the AWS SDK finds. It reads their files only once, so a reload replaces it. Thread-safe. */
final class S3Credentials implements AwsCredentialsProvider, AutoCloseable {
    private DefaultCredentialsProvider current =
            DefaultCredentialsProvider.builder().build();

    @Override
    public synchronized AwsCredentials resolveCredentials() {
        return current.resolveCredentials();
    }

    void reload() throws IOException {
        DefaultCredentialsProvider next = DefaultCredentialsProvider.builder().build();
        try {
            next.resolveCredentials();
        } catch (SdkException missing) {
            next.close();
            throw new IOException("no credentials were found, so the earlier ones stay in use", missing);
        }
        synchronized (this) {
            current.close();
            current = next;
        }
    }

    /** The client calls it. */
    @Override
    public synchronized void close() {
        current.close();
    }
}
