/** Tests of clusters with separate processes through the REST API, including faults. */
@NullMarked
package io.diagon.cluster.tests;

import org.jspecify.annotations.NullMarked;
