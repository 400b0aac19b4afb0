/**
 * Pipelines and how they run: the steps, what happens when one fails, and the options in their definitions. What each
 * type of processor does is in {@code processors}.
 */
@NullMarked
package io.diagon.ingest.pipeline;

import org.jspecify.annotations.NullMarked;
