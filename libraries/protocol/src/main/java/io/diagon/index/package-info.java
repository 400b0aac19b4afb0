/**
 * Definitions of indices that the master, coordinators and data nodes share: templates, sort order and name patterns.
 */
@NullMarked
package io.diagon.index;

import org.jspecify.annotations.NullMarked;
