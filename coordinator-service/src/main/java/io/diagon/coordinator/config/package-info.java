/**
 * Creates and connects the coordinator's components as Spring beans. The components themselves do not depend on Spring.
 */
@NullMarked
package io.diagon.coordinator.config;

import org.jspecify.annotations.NullMarked;
