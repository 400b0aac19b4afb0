/** What each type of processor does. {@link io.diagon.ingest.processors.Processors} lists them. */
@NullMarked
package io.diagon.ingest.processors;

import org.jspecify.annotations.NullMarked;
