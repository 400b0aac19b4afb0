/**
 * Stores blobs in a file system or in S3, and writes files durably. Entry point: {@link io.diagon.storage.BlobStore}.
 */
@NullMarked
package io.diagon.storage;

import org.jspecify.annotations.NullMarked;
