/** The {@code _cat} endpoints, which return tables for people to read. */
@NullMarked
package io.diagon.coordinator.api.cat;

import org.jspecify.annotations.NullMarked;
