/**
 * Formats values in responses, and parses them in requests: dates, date math, numbers, IP addresses, byte sizes and
 * durations.
 */
@NullMarked
package io.diagon.dsl.format;

import org.jspecify.annotations.NullMarked;
