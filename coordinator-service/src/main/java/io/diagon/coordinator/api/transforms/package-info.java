/** Transforms and rollups: jobs that group the documents of indices, and write a document for each group. */
@NullMarked
package io.diagon.coordinator.api.transforms;

import org.jspecify.annotations.NullMarked;
