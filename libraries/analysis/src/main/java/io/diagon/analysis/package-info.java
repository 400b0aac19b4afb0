/** The text library that the engine calls: Lucene's analyzers, date formats and regular expressions. */
@NullMarked
package io.diagon.analysis;

import org.jspecify.annotations.NullMarked;
