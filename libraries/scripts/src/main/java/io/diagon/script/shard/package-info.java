/** Runs scripts and functions for the blocks of documents of a search. */
@NullMarked
package io.diagon.script.shard;

import org.jspecify.annotations.NullMarked;
