/** Sends the same requests to both clusters, and compares answers and latencies. */
@NullMarked
package io.diagon.migration.compare;

import org.jspecify.annotations.NullMarked;
