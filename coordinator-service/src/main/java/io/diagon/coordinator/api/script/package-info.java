/** The APIs that store and try the code of users: scripts and WASM functions. */
@NullMarked
package io.diagon.coordinator.api.script;

import org.jspecify.annotations.NullMarked;
