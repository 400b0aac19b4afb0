/**
 * Reads another cluster by its REST API: Elasticsearch, OpenSearch or Diagon. {@code _reindex} and
 * {@code diagon migrate} use it.
 */
@NullMarked
package io.diagon.client;

import org.jspecify.annotations.NullMarked;
