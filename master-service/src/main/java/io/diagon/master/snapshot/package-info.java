/**
 * Decides changes of repositories, the order of the operations on them, and restores. Masters have no access to
 * repositories.
 */
@NullMarked
package io.diagon.master.snapshot;

import org.jspecify.annotations.NullMarked;
