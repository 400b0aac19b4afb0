/** The settings of a data node. */
@NullMarked
package io.diagon.datanode.base.settings;

import org.jspecify.annotations.NullMarked;
