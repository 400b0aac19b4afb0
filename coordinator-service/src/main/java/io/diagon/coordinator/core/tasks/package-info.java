/** The running operations of this coordinator, which users can list and cancel. */
@NullMarked
package io.diagon.coordinator.core.tasks;

import org.jspecify.annotations.NullMarked;
