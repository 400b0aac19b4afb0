/** The REST endpoints that read and write documents: single ones, {@code _bulk} and {@code _mget}. */
@NullMarked
package io.diagon.coordinator.api.document;

import org.jspecify.annotations.NullMarked;
