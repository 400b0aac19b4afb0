/**
 * The tasks API: runs long operations in the background, lists and cancels the tasks of all nodes, and stores their
 * results.
 */
@NullMarked
package io.diagon.coordinator.api.tasks;

import org.jspecify.annotations.NullMarked;
