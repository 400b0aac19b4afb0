/** The request circuit breaker. */
@NullMarked
package io.diagon.memory;

import org.jspecify.annotations.NullMarked;
