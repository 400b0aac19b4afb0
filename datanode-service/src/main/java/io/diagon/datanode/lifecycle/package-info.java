/** What happens to copies in a cluster: assignment, replication, uploads, scrubs, snapshots and splits. */
@NullMarked
package io.diagon.datanode.lifecycle;

import org.jspecify.annotations.NullMarked;
