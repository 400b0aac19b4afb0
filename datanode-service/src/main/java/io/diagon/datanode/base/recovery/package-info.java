/**
 * Copies the files of a commit between nodes, for copies that can not recover by operations alone, and tracks the
 * progress of recoveries.
 */
@NullMarked
package io.diagon.datanode.base.recovery;

import org.jspecify.annotations.NullMarked;
