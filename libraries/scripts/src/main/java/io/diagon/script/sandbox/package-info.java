/** Limits the instructions, time and memory of the code of users. */
@NullMarked
package io.diagon.script.sandbox;

import org.jspecify.annotations.NullMarked;
