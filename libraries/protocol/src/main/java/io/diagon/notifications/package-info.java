/** The interface between a coordinator and its optional module for messages. */
@NullMarked
package io.diagon.notifications;

import org.jspecify.annotations.NullMarked;
