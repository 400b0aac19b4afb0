/** Compiles Painless with OpenSearch's compiler, and adds the checks of the sandbox to its bytecode. */
@NullMarked
package io.diagon.script.painless;

import org.jspecify.annotations.NullMarked;
