/** Finds damaged files on disks and in repositories, repairs them, and verifies blobs before local files go. */
@NullMarked
package io.diagon.datanode.lifecycle.scrub;

import org.jspecify.annotations.NullMarked;
