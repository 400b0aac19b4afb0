/** Changes the definition of an index while clients use it: {@code _rebuild}. */
@NullMarked
package io.diagon.coordinator.api.rebuild;

import org.jspecify.annotations.NullMarked;
