/** The table of promises by states: each {@link Promise} holds in each {@link IndexState}. */
@NullMarked
package io.diagon.testing.promises;

import org.jspecify.annotations.NullMarked;
