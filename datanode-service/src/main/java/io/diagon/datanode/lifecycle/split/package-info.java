/**
 * Splits shards while they are written to. The master decides the phases, see
 * {@link io.diagon.protocol.lifecycle.Split}.
 */
@NullMarked
package io.diagon.datanode.lifecycle.split;

import org.jspecify.annotations.NullMarked;
