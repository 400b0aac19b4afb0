package io.diagon.api;

import org.junit.jupiter.api.Tag;

/** The table with its uploads and snapshots in an emulator of Google Cloud Storage. */
@Tag("full")
class PromiseTableOnGoogleTest extends PromiseTableTest {
    @Override
    String repository() {
        return "{\"type\": \"gcs\", \"settings\": {\"bucket\": \"" + CloudEmulators.googleBucket() + "\"}}";
    }
}
