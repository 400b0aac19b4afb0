/** The settings of a data node. */
@NullMarked
package io.diagon.datanode.settings;

import org.jspecify.annotations.NullMarked;
