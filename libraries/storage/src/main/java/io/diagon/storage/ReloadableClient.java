package io.diagon.storage;

import java.io.IOException;

/** The client of a cloud, which reads its credentials only once. It needs no closing. Thread-safe. */
public final class ReloadableClient<T> {
    private final Builder<T> builder;
    private volatile T current;

    /** Reads the credentials, and builds a client with them. */
    @FunctionalInterface
    public interface Builder<T> {
        T build() throws IOException;
    }

    public ReloadableClient(Builder<T> builder) throws IOException {
        this.builder = builder;
        this.current = builder.build();
    }

    /** The client with the newest credentials. */
    public T get() {
        return current;
    }

    /** See {@link BlobStore#reloadCredentials}. */
    public synchronized void reload() throws IOException {
        try {
            current = builder.build();
        } catch (IllegalArgumentException malformed) {
            // Its message may quote a secret.
            throw new IOException("the credentials are malformed, so the earlier ones stay in use");
        }
    }
}
