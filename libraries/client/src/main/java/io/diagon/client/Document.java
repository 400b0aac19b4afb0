package io.diagon.client;

/**
 * A document of another cluster.
 *
 * @param routing empty: none
 * @param version -1 if it was not requested, like {@code seqNo}
 * @param source the bytes as they were stored; empty if it was not requested or not stored
 */
@SuppressWarnings("ArrayRecordComponent")
public record Document(String index, String id, String routing, long version, long seqNo, byte[] source) {}
