/** Compiles and runs the code of users: Painless, expressions and WASM functions. */
@NullMarked
package io.diagon.script;

import org.jspecify.annotations.NullMarked;
