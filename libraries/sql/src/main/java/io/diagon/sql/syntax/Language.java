package io.diagon.sql.syntax;

/** The query languages. They share their tokens and their expressions. */
public enum Language {
    SQL,
    PPL
}
