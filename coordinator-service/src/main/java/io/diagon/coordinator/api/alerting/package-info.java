/** Monitors and their alerts, {@code _plugins/_alerting}. */
@NullMarked
package io.diagon.coordinator.api.alerting;

import org.jspecify.annotations.NullMarked;
