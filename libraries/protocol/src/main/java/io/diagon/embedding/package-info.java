/** What the coordinator needs of the optional module {@code diagon-embeddings}. */
@NullMarked
package io.diagon.embedding;

import org.jspecify.annotations.NullMarked;
