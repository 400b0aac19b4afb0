/**
 * The replicated cluster state: a command becomes records, Raft replicates them, and the state machine applies them.
 */
@NullMarked
package io.diagon.master.state;

import org.jspecify.annotations.NullMarked;
