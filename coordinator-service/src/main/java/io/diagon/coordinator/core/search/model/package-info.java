/** The request, the plan and the response of a search, and the limits of a request. */
@NullMarked
package io.diagon.coordinator.core.search.model;

import org.jspecify.annotations.NullMarked;
