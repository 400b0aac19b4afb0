/**
 * Index and cluster settings with their names, defaults and types. The coordinator and the master validate settings
 * with them, and all nodes parse settings with them.
 */
@NullMarked
package io.diagon.settings;

import org.jspecify.annotations.NullMarked;
