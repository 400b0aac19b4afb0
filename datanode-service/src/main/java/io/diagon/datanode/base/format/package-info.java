/** The versions of the files that a data node writes. */
@NullMarked
package io.diagon.datanode.base.format;

import org.jspecify.annotations.NullMarked;
