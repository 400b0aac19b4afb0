package io.diagon.coordinator.core.search.model;

import io.diagon.protocol.search.Suggestions;

/** A suggested text, with the document that has it. */
public record Suggestion(String index, Suggestions.Option option) {}
