/** Reindex, update by query and delete by query: each scrolls through a search and writes its hits in bulks. */
@NullMarked
package io.diagon.coordinator.api.reindex;

import org.jspecify.annotations.NullMarked;
