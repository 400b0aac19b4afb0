/** Channels, and the sending of messages to them. */
@NullMarked
package io.diagon.coordinator.core.notifications;

import org.jspecify.annotations.NullMarked;
