/** Reads snapshots of Elasticsearch 7 and OpenSearch 1 to 3 with Lucene. It never writes to a repository. */
@NullMarked
package io.diagon.migration.snapshot;

import org.jspecify.annotations.NullMarked;
