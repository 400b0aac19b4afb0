/** Files that survive a loss of power. */
@NullMarked
package io.diagon.files;

import org.jspecify.annotations.NullMarked;
