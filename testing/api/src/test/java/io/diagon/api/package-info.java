/** Tests of the REST API that kill no node. The nodes run in the JVM of the tests. */
@NullMarked
package io.diagon.api;

import org.jspecify.annotations.NullMarked;
