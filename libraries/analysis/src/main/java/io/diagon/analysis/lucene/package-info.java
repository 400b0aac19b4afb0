/** The analyzers of Lucene, with OpenSearch's names and parameters. {@code MeteredClassLoader} loads this package. */
@NullMarked
package io.diagon.analysis.lucene;

import org.jspecify.annotations.NullMarked;
