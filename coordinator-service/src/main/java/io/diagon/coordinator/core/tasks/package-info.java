/** Long operations that users can list, cancel and leave running without waiting for them. */
@NullMarked
package io.diagon.coordinator.core.tasks;

import org.jspecify.annotations.NullMarked;
