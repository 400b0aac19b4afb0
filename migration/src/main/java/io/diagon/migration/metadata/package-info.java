/** The definitions of the old cluster, in the form that Diagon gets, and the findings about them. */
@NullMarked
package io.diagon.migration.metadata;

import org.jspecify.annotations.NullMarked;
