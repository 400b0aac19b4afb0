/** The contract between the engine and the code that runs scripts for blocks of its documents. */
@NullMarked
package io.diagon.block;

import org.jspecify.annotations.NullMarked;
