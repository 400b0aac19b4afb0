/** The APIs that store and simulate pipelines, and the statistics of ingest. */
@NullMarked
package io.diagon.coordinator.api.ingest;

import org.jspecify.annotations.NullMarked;
