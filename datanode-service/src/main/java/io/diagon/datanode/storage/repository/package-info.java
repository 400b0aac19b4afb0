/**
 * The blobs of snapshot repositories, on a shared file system or in S3. Entry point:
 * {@link io.diagon.datanode.storage.repository.BlobRepository}.
 */
@NullMarked
package io.diagon.datanode.storage.repository;

import org.jspecify.annotations.NullMarked;
