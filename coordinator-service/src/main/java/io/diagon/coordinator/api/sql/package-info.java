/** {@code _plugins/_sql}. The language itself is in {@code libraries/sql}. */
@NullMarked
package io.diagon.coordinator.api.sql;

import org.jspecify.annotations.NullMarked;
