/**
 * A search engine in Java that scans a list of documents. It runs a data node without the native library, for
 * development, and is what tests compare the native engine with.
 */
@NullMarked
package io.diagon.engine.memory;

import org.jspecify.annotations.NullMarked;
