/** The limit of all values in logs. */
@NullMarked
package io.diagon.logging;

import org.jspecify.annotations.NullMarked;
