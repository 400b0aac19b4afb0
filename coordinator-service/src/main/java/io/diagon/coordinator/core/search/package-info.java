/**
 * The entry of all searches: {@link io.diagon.coordinator.core.search.Searches}. Points in time and scrolls are
 * searches on readers that stay open. The packages below know each other in this order: phase, model, fanout.
 */
@NullMarked
package io.diagon.coordinator.core.search;

import org.jspecify.annotations.NullMarked;
