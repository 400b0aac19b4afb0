/** Reads and writes dates with OpenSearch's formats, for coordinators and data nodes. */
@NullMarked
package io.diagon.date;

import org.jspecify.annotations.NullMarked;
