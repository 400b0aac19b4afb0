/** Runs the REST tests that OpenSearch publishes. */
@NullMarked
package io.diagon.cluster.conformance;

import org.jspecify.annotations.NullMarked;
