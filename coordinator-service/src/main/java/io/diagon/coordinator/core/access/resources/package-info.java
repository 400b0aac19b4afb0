/**
 * Users, roles and the other resources of the security API: their definitions, their checks, and their storage on the
 * masters.
 */
@NullMarked
package io.diagon.coordinator.core.access.resources;

import org.jspecify.annotations.NullMarked;
