/** Messages through Amazon SNS and SES. */
@NullMarked
package io.diagon.aws;

import org.jspecify.annotations.NullMarked;
