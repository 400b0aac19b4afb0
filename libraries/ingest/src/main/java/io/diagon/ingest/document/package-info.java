/** Documents that ingest pipelines change: maps, and the values at their paths. */
@NullMarked
package io.diagon.ingest.document;

import org.jspecify.annotations.NullMarked;
