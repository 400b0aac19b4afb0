/** The cluster state, and what all nodes need to reach the masters. */
@NullMarked
package io.diagon.cluster;

import org.jspecify.annotations.NullMarked;
