package io.diagon.api;

import org.junit.jupiter.api.Tag;

/** The table with its uploads and snapshots in an emulator of Azure Blob Storage. */
@Tag("full")
class PromiseTableOnAzureTest extends PromiseTableTest {
    @Override
    String repository() {
        return "{\"type\": \"azure\", \"settings\": {\"container\": \"" + CloudEmulators.azureContainer() + "\"}}";
    }
}
