/** The list of the known differences from OpenSearch. */
@NullMarked
package io.diagon.comparison.differences;

import org.jspecify.annotations.NullMarked;
