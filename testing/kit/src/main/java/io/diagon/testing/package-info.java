/**
 * What tests and benchmarks share: clusters, a REST client, seeds and volumes. It uses no class of the product, so
 * every module can use it.
 */
@NullMarked
package io.diagon.testing;

import org.jspecify.annotations.NullMarked;
