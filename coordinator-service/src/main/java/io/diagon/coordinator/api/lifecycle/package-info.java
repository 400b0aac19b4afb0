/** The endpoints of rollovers, data streams, resizes and policies. */
@NullMarked
package io.diagon.coordinator.api.lifecycle;

import org.jspecify.annotations.NullMarked;
