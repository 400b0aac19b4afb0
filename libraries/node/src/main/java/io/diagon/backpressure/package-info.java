/** Search backpressure: cancels the most expensive searches while a node is overloaded. */
@NullMarked
package io.diagon.backpressure;

import org.jspecify.annotations.NullMarked;
