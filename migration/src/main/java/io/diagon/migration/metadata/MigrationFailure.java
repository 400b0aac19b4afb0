package io.diagon.migration.metadata;

/** Ends a migration with a sentence for the user. */
public final class MigrationFailure extends RuntimeException {
    public MigrationFailure(String message) {
        super(message);
    }

    public MigrationFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
