/** The command {@code diagon}. It starts nodes as processes, and reaches a cluster only by its REST API. */
@NullMarked
package io.diagon.command;

import org.jspecify.annotations.NullMarked;
