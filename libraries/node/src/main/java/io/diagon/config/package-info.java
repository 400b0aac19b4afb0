/** The parts of Spring Boot that all three services configure in the same way. */
@NullMarked
package io.diagon.config;

import org.jspecify.annotations.NullMarked;
