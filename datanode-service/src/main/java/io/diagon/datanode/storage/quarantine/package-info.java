/**
 * Quarantines shards with which the engine crashes the process.
 * {@link io.diagon.datanode.storage.quarantine.CallJournal} records every engine call in a memory-mapped file, which
 * survives the process. At the next start, {@link io.diagon.datanode.storage.quarantine.CrashLoopDetector} reads it
 * together with the crash report of the virtual machine, logs the requests, and quarantines a shard after its second
 * crash.
 */
@NullMarked
package io.diagon.datanode.storage.quarantine;

import org.jspecify.annotations.NullMarked;
