package io.diagon.index;

import io.diagon.protocol.mapping.FieldType;
import io.diagon.text.LowerCase;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One type of field. The parsers, the master, the reference and a comparison with OpenSearch read it. Immutable.
 *
 * @param basicType the type whose queries and formats the field takes
 * @param parameters by their names, in the order of their declarations
 * @param ignored the parameters that OpenSearch accepts only for old mappings, and drops
 * @param required examples of the parameters that a mapping must have, as members of a JSON object
 * @param value an example as JSON. In both examples, single quotes become double ones
 */
public record FieldDeclaration(
        FieldType type,
        FieldType basicType,
        Map<String, FieldParameter> parameters,
        Set<FieldParameter> ignored,
        Set<Trait> traits,
        String required,
        String value) {
    /** What a field with the default parameters has, or can be used for. */
    public enum Trait {
        /** {@code _field_caps} calls it searchable. */
        INDEXED,
        COLUMN,
        TERM_QUERY,
        RANGE_QUERY,
        SORT,
        TERMS_AGGREGATION,
        INDEX_SORT
    }

    public FieldDeclaration {
        required = required.replace('\'', '"');
        value = value.replace('\'', '"');
    }

    static FieldDeclaration declare(FieldType type, String value, Trait... traits) {
        return new FieldDeclaration(type, type, Map.of(), Set.of(), Set.of(traits), "", value)
                .with(FieldParameter.TYPE);
    }

    /** The name in a mapping. */
    public String name() {
        return LowerCase.of(type.name());
    }

    /** Parameters such as {@code doc_values} can change the answer for a field. */
    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Another type with the same parameters and traits. */
    FieldDeclaration as(FieldType other, String itsValue) {
        return new FieldDeclaration(other, other, parameters, ignored, traits, required, itsValue);
    }

    FieldDeclaration searchedAs(FieldType basic) {
        return new FieldDeclaration(type, basic, parameters, ignored, traits, required, value);
    }

    FieldDeclaration requiring(String members) {
        return new FieldDeclaration(type, basicType, parameters, ignored, traits, members, value);
    }

    FieldDeclaration without(Trait... lacking) {
        Set<Trait> rest = new HashSet<>(traits);
        List.of(lacking).forEach(rest::remove);
        return new FieldDeclaration(type, basicType, parameters, ignored, Set.copyOf(rest), required, value);
    }

    FieldDeclaration ignoring(FieldParameter... dropped) {
        return new FieldDeclaration(type, basicType, parameters, Set.of(dropped), traits, required, value)
                .with(dropped);
    }

    FieldDeclaration with(FieldParameter... more) {
        return with(List.of(more));
    }

    FieldDeclaration with(Collection<FieldParameter> more) {
        Map<String, FieldParameter> all = new LinkedHashMap<>(parameters);
        more.forEach(parameter -> all.put(parameter.key(), parameter));
        return new FieldDeclaration(
                type, basicType, Collections.unmodifiableMap(all), ignored, traits, required, value);
    }
}
