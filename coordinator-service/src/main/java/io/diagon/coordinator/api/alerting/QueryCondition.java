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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a trigger on documents, such as {@code query[tag=a] && !query[name=b]}.
 *
 * @param script has {@code ctx.terms[i]} in place of each term
 */
record QueryCondition(Script script, List<Term> terms) implements Trigger.Condition {
    private static final Pattern TERM = Pattern.compile("query\\[(id|name|tag)=([^\\]]{1,1000})]");
    private static final Pattern OPERATORS = Pattern.compile("[\\s()!&|]+|true|false");

    record Term(String member, String value) {}

    static QueryCondition parse(Json condition) {
        condition.allowOnly("condition", "script");
        Json given = Trigger.withLang(condition.required("script"), "painless");
        String source = given.required("source").asText().replaceFirst("^\\s*return\\b", "");
        if (!OPERATORS
                .matcher(TERM.matcher(source).replaceAll(""))
                .replaceAll("")
                .isEmpty()) {
            throw given.invalid("the condition may have only [query[id=], query[name=], query[tag=], &&, ||, !]");
        }
        List<Term> terms = new ArrayList<>();
        String painless = TERM.matcher(source).replaceAll(term -> {
            terms.add(new Term(term.group(1), term.group(2)));
            return " ctx.terms[" + (terms.size() - 1) + "] ";
        });
        return new QueryCondition(
                ScriptParser.script(given.with("source", Json.of(painless)), Script.Context.PROCESSOR_CONDITIONAL),
                terms);
    }

    /** A term that means no query would never hold. */
    QueryCondition check(DocumentInput input) {
        for (Term term : terms) {
            if (input.queries().stream().noneMatch(query -> query.has(term.member, term.value))) {
                throw SearchException.invalid("no query has the " + term.member + " [" + term.value + "]");
            }
        }
        return this;
    }

    /** @param matching the queries that match the document */
    boolean holds(List<DocumentInput.Query> matching, Scripts scripts) {
        Map<String, @Nullable Object> ctx = new HashMap<>();
        ctx.put(
                "terms",
                new ArrayList<>(terms.stream()
                        .map(term -> matching.stream().anyMatch(query -> query.has(term.member, term.value)))
                        .toList()));
        return Objects.equals(true, scripts.run(script, arguments -> arguments.ctx = ctx));
    }
}
