/** Compares the speed of Diagon and OpenSearch over HTTP on one machine. */
@NullMarked
package io.diagon.benchmarks.rest;

import org.jspecify.annotations.NullMarked;
