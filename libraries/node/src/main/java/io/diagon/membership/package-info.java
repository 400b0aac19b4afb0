/** Finds the masters, calls their leader, and keeps a node registered in the cluster. */
@NullMarked
package io.diagon.membership;

import org.jspecify.annotations.NullMarked;
