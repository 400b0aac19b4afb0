/** The API of channels, {@code _plugins/_notifications}. */
@NullMarked
package io.diagon.coordinator.api.notifications;

import org.jspecify.annotations.NullMarked;
