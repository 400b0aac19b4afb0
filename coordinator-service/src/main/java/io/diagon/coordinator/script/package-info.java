/** The threads on which the coordinator runs the code of users. */
@NullMarked
package io.diagon.coordinator.script;

import org.jspecify.annotations.NullMarked;
