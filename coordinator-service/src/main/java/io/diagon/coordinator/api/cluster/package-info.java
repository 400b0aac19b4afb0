/** The endpoints for the whole cluster: health, state, settings, nodes, statistics and allocation. */
@NullMarked
package io.diagon.coordinator.api.cluster;

import org.jspecify.annotations.NullMarked;
