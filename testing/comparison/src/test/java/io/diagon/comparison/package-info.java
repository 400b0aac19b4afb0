/** Tests with random requests: they compare Diagon with OpenSearch and with itself, and send it hostile values. */
@NullMarked
package io.diagon.comparison;

import org.jspecify.annotations.NullMarked;
