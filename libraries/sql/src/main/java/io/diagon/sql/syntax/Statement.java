package io.diagon.sql.syntax;

/** All that {@code _plugins/_sql} and {@code _plugins/_ppl} accept. */
public sealed interface Statement {
    record Query(Select select) implements Statement {}

    /** The patterns are those of {@code LIKE}. */
    record ShowTables(String tables) implements Statement {}

    record DescribeTables(String tables, String columns) implements Statement {}
}
