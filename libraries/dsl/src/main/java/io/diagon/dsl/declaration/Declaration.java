package io.diagon.dsl.declaration;

import java.util.List;

/** A type of query or aggregation, as the reference, the console and the comparison with OpenSearch see it. */
public interface Declaration {
    /** As in a request, such as {@code match}. */
    String name();

    /** A small valid body. Its fields are those of {@code DeclaredTypesTest}. */
    String example();

    /** In the order of their declarations. */
    List<Members.Member> members();

    /** Whether the members are in an object under the name of a field, which is the only key of the example. */
    default boolean isOnField() {
        return false;
    }
}
