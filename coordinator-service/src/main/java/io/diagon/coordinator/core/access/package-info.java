/** Authorization: the actions that a user may take, and the indices, documents and fields that the user may see. */
@NullMarked
package io.diagon.coordinator.core.access;

import org.jspecify.annotations.NullMarked;
