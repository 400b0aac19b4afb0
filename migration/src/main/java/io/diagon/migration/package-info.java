/** The command {@code diagon migrate} and its options. It reaches both clusters only by their REST APIs. */
@NullMarked
package io.diagon.migration;

import org.jspecify.annotations.NullMarked;
