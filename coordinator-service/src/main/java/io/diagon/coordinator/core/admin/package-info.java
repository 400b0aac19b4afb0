/**
 * Operations on many shards or the whole cluster: refresh and other maintenance, statistics, metrics, health and
 * analysis.
 */
@NullMarked
package io.diagon.coordinator.core.admin;

import org.jspecify.annotations.NullMarked;
