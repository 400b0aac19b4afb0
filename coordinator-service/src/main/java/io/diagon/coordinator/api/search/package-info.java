/** The REST endpoints of searches: their parameters and the format of their responses. */
@NullMarked
package io.diagon.coordinator.api.search;

import org.jspecify.annotations.NullMarked;
