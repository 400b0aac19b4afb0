@NullMarked
package io.diagon.datanode.base.disk;

import org.jspecify.annotations.NullMarked;
