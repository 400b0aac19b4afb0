/** Tests with random requests and settings. */
@NullMarked
package io.diagon.cluster.requests;

import org.jspecify.annotations.NullMarked;
