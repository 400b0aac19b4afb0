/** Validates, compiles and calls WASM functions. */
@NullMarked
package io.diagon.script.wasm;

import org.jspecify.annotations.NullMarked;
