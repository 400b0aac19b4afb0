/** Repeats the changes of the old cluster in Diagon. */
@NullMarked
package io.diagon.migration.follow;

import org.jspecify.annotations.NullMarked;
