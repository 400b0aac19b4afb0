/**
 * Errors and their codes, shared by all services and the engine, and descriptions of requests for logs and crash
 * records.
 */
@NullMarked
package io.diagon.error;

import org.jspecify.annotations.NullMarked;
