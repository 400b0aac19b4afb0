/** Lucene's analyzers, as OpenSearch builds them. Only the worker uses them. */
@NullMarked
package io.diagon.analysis.lucene;

import org.jspecify.annotations.NullMarked;
