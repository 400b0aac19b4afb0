/** Reads JSON into a tree whose errors name their position, and copies JSON without parsing it. */
@NullMarked
package io.diagon.dsl.json;

import org.jspecify.annotations.NullMarked;
