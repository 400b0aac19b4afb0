/** The optional module for repositories in Google Cloud Storage. */
@NullMarked
package io.diagon.gcs;

import org.jspecify.annotations.NullMarked;
