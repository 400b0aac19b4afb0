package io.diagon.script.runtime;

/**
 * The variable {@code token} of the token filters {@code condition} and {@code predicate_token_filter}. Offsets are
 * UTF-16 units.
 */
public interface AnalysisToken {
    CharSequence getTerm();

    int getPosition();

    int getPositionIncrement();

    int getPositionLength();

    int getStartOffset();

    int getEndOffset();

    String getType();

    boolean isKeyword();
}
