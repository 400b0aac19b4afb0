package io.diagon.coordinator.api.alerting;

import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A condition such as {@code query[tag=a] && !query[name=b]}, or {@code monitor[id=a] || monitor[id=b]}.
 *
 * @param script has {@code ctx.terms[i]} in place of each term
 */
record TermExpression(Script script, List<Term> terms) {
    static final Pattern QUERY = Pattern.compile("query\\[(id|name|tag)=([^\\]]{1,1000})]");
    static final Pattern MONITOR = Pattern.compile("monitor\\[(id)=([^\\]]{1,1000})]");
    private static final Pattern OPERATORS = Pattern.compile("[\\s()!&|]+|true|false");

    record Term(String member, String value) {}

    /** @param form of a term */
    static TermExpression parse(Json condition, Pattern form) {
        condition.allowOnly("condition", "script");
        Json given = Trigger.withLang(condition.required("script"), "painless");
        String source = given.required("source").asText().replaceFirst("^\\s*return\\b", "");
        if (!OPERATORS
                .matcher(form.matcher(source).replaceAll(""))
                .replaceAll("")
                .isEmpty()) {
            throw given.invalid("the condition may have only &&, ||, ! and terms such as "
                    + (form.equals(QUERY) ? "query[tag=a]" : "monitor[id=a]"));
        }
        List<Term> terms = new ArrayList<>();
        String painless = form.matcher(source).replaceAll(term -> {
            terms.add(new Term(term.group(1), term.group(2)));
            return " ctx.terms[" + (terms.size() - 1) + "] ";
        });
        return new TermExpression(
                ScriptParser.script(given.with("source", Json.of(painless)), Script.Context.PROCESSOR_CONDITIONAL),
                terms);
    }

    /** A term that means nothing in the input would never hold. */
    TermExpression check(Predicate<Term> isKnown) {
        for (Term term : terms) {
            if (!isKnown.test(term)) {
                throw SearchException.invalid(
                        "the input has nothing with the " + term.member + " [" + term.value + "]");
            }
        }
        return this;
    }

    boolean holds(Predicate<Term> isTrue, Scripts scripts) {
        Map<String, @Nullable Object> ctx = new HashMap<>();
        ctx.put("terms", new ArrayList<>(terms.stream().map(isTrue::test).toList()));
        return Objects.equals(true, scripts.run(script, arguments -> arguments.ctx = ctx));
    }
}
