/**
 * Generators of random documents and requests. The {@code Random…} generators draw valid ones. The {@code Hostile…}
 * generators change these with extreme and invalid values.
 */
@NullMarked
package io.diagon.comparison.generators;

import org.jspecify.annotations.NullMarked;
