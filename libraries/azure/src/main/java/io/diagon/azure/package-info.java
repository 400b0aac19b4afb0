/** The optional module for repositories in Azure Blob Storage. */
@NullMarked
package io.diagon.azure;

import org.jspecify.annotations.NullMarked;
