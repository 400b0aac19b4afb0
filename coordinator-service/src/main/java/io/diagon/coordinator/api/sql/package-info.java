/** {@code _plugins/_sql} and {@code _export}. The languages and formats are in {@code libraries/sql}. */
@NullMarked
package io.diagon.coordinator.api.sql;

import org.jspecify.annotations.NullMarked;
