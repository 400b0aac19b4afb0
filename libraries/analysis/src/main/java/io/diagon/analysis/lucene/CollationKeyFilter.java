package io.diagon.analysis.lucene;

import com.ibm.icu.text.Collator;
import com.ibm.icu.text.RawCollationKey;
import com.ibm.icu.text.RuleBasedCollator;
import com.ibm.icu.util.ULocale;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.jspecify.annotations.Nullable;
import org.opensearch.common.settings.Settings;

/**
 * Replaces each term by its ICU collation key. The key is a text with 15 bits in each character, as OpenSearch shows it
 * in sort values. Such texts have the order of their keys.
 */
final class CollationKeyFilter extends TokenFilter {
    private static final int BITS = 15;

    private final Collator collator;
    private final RawCollationKey key = new RawCollationKey();
    private final CharTermAttribute term = addAttribute(CharTermAttribute.class);

    CollationKeyFilter(TokenStream tokens, Collator frozen) {
        super(tokens);
        this.collator = frozen.cloneAsThawed();
    }

    @Override
    public boolean incrementToken() throws IOException {
        if (!input.incrementToken()) {
            return false;
        }
        collator.getRawCollationKey(term.toString(), key);
        term.setEmpty();
        int bits = 0;
        int count = 0;
        for (int i = 0; i < key.size; i++) {
            bits = (bits << Byte.SIZE) | Byte.toUnsignedInt(key.bytes[i]);
            count += Byte.SIZE;
            if (count >= BITS) {
                count -= BITS;
                term.append((char) (bits >> count));
                bits &= (1 << count) - 1;
            }
        }
        if (count > 0) {
            term.append((char) (bits << (BITS - count)));
        }
        // The number of whole bytes in the character before.
        term.append((char) (count == 0 || count >= Byte.SIZE ? 1 : 0));
        return true;
    }

    /**
     * Returns a frozen collator for the parameters of the field {@code icu_collation_keyword} or the filter
     * {@code icu_collation}.
     *
     * @param rules null: those of the locale
     * @throws IllegalArgumentException if a parameter is invalid
     */
    static Collator collator(Settings given, @Nullable String rules) {
        RuleBasedCollator collator = rules == null ? ofLocale(given) : ofRules(rules);
        choose(
                given.get("strength"),
                Map.of(
                        "primary", Collator.PRIMARY,
                        "secondary", Collator.SECONDARY,
                        "tertiary", Collator.TERTIARY,
                        "quaternary", Collator.QUATERNARY,
                        "identical", Collator.IDENTICAL),
                collator::setStrength);
        choose(
                given.get("decomposition"),
                Map.of("no", Collator.NO_DECOMPOSITION, "canonical", Collator.CANONICAL_DECOMPOSITION),
                collator::setDecomposition);
        choose(
                given.get("alternate"),
                Map.of("shifted", true, "non-ignorable", false),
                collator::setAlternateHandlingShifted);
        choose(
                given.get("case_first", given.get("caseFirst")),
                Map.<String, Consumer<Boolean>>of(
                        "lower", collator::setLowerCaseFirst, "upper", collator::setUpperCaseFirst),
                setter -> setter.accept(true));
        if (given.getAsBoolean("case_level", given.getAsBoolean("caseLevel", false))) {
            collator.setCaseLevel(true);
        }
        if (given.getAsBoolean("numeric", false)) {
            collator.setNumericCollation(true);
        }
        setVariableTop(collator, given.get("variable_top", given.get("variableTop")));
        return collator.freeze();
    }

    @SuppressWarnings("deprecation") // its successor takes only whole groups of characters
    private static void setVariableTop(Collator collator, @Nullable String top) {
        if (top != null) {
            collator.setVariableTop(top);
        }
    }

    private static RuleBasedCollator ofLocale(Settings given) {
        String name = Stream.of("language", "country", "variant")
                .takeWhile(given::hasValue)
                .map(given::get)
                .collect(Collectors.joining("_"));
        return (RuleBasedCollator) Collator.getInstance(new ULocale(name));
    }

    private static RuleBasedCollator ofRules(String rules) {
        try {
            return new RuleBasedCollator(rules);
        } catch (Exception invalid) {
            throw new IllegalArgumentException("Failed to parse collation rules", invalid);
        }
    }

    private static <T> void choose(@Nullable String name, Map<String, T> choices, Consumer<T> setter) {
        if (name == null) {
            return;
        }
        T choice = choices.get(name.toLowerCase(Locale.ROOT));
        if (choice == null) {
            throw new IllegalArgumentException("Invalid collation option [" + name + "], expected one of "
                    + choices.keySet().stream().sorted().toList());
        }
        setter.accept(choice);
    }
}
