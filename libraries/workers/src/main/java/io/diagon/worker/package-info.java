/**
 * Child processes for work whose time and memory no code can bound. {@link io.diagon.worker.Supervisor} is the side of
 * the node, and {@link io.diagon.worker.Worker} that of the child.
 */
@NullMarked
package io.diagon.worker;

import org.jspecify.annotations.NullMarked;
