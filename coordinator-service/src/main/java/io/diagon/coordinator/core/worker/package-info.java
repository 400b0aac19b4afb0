/** The calls of a worker to the front of its coordinator. */
@NullMarked
package io.diagon.coordinator.core.worker;

import org.jspecify.annotations.NullMarked;
