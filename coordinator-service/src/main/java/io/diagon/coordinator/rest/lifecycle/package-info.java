/** The endpoints of rollovers, data streams, resizes and policies. */
@NullMarked
package io.diagon.coordinator.rest.lifecycle;

import org.jspecify.annotations.NullMarked;
