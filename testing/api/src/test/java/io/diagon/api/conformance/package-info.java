/** Runs the REST tests that OpenSearch publishes. */
@NullMarked
package io.diagon.api.conformance;

import org.jspecify.annotations.NullMarked;
