/** Formats values for people. */
@NullMarked
package io.diagon.text;

import org.jspecify.annotations.NullMarked;
