package io.diagon.engine;

/** What the engine uses native memory for. Mapped files are not counted. */
public enum MemoryCategory {
    WRITE_BUFFERS(0),
    MERGES(1),
    REQUESTS(2),
    ORDINALS(3),
    QUERY_CACHE(4),
    SHARDS(5);

    /** The category in the C ABI. */
    final int number;

    MemoryCategory(int number) {
        this.number = number;
    }
}
