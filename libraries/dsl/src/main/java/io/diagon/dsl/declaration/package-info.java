/** How queries and aggregations declare their members. */
@NullMarked
package io.diagon.dsl.declaration;

import org.jspecify.annotations.NullMarked;
