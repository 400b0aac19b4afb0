/** Sends requests to the copies of shards, with failover and hedging. Searches and reads by id share it. */
@NullMarked
package io.diagon.coordinator.core.search.fanout;

import org.jspecify.annotations.NullMarked;
