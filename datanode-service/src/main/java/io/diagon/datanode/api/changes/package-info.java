/** The part of a data node in the change feed. */
@NullMarked
package io.diagon.datanode.api.changes;

import org.jspecify.annotations.NullMarked;
