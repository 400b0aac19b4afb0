/** Shards whose segments are in a repository: uploads, idle shards, and the files that stay on the disk. */
@NullMarked
package io.diagon.datanode.lifecycle.remote;

import org.jspecify.annotations.NullMarked;
