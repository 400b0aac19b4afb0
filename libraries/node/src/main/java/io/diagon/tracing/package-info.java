/** Follows a request through the nodes: its spans, and the id that its client has given it. */
@NullMarked
package io.diagon.tracing;

import org.jspecify.annotations.NullMarked;
