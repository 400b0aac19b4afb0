@NullMarked
package io.diagon.datanode.storage.quarantine;

import org.jspecify.annotations.NullMarked;
