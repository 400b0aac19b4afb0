/** Turns the texts of documents and queries into vectors, with models in this process or behind HTTP. */
@NullMarked
package io.diagon.coordinator.core.embedding;

import org.jspecify.annotations.NullMarked;
