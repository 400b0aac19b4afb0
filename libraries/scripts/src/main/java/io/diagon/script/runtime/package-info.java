/** The types that all script languages share: a compiled script, its variables, its values and its errors. */
@NullMarked
package io.diagon.script.runtime;

import org.jspecify.annotations.NullMarked;
