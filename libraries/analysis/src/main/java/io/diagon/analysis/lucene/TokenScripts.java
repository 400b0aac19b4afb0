package io.diagon.analysis.lucene;

import io.diagon.memory.RequestScope;
import io.diagon.protocol.script.Script.Context;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.AnalysisToken;
import io.diagon.script.runtime.CompiledScript;
import io.diagon.script.runtime.Variables;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.opensearch.analysis.common.AnalysisPredicateScript;
import org.opensearch.common.settings.Settings;
import org.opensearch.script.Script;
import org.opensearch.script.ScriptContext;
import org.opensearch.script.ScriptService;

/** Compiles the scripts of the token filters {@code condition} and {@code predicate_token_filter} for our sandbox. */
final class TokenScripts extends ScriptService {
    TokenScripts() {
        super(Settings.EMPTY, Map.of(), Map.of());
    }

    @Override
    public <T> T compile(Script script, ScriptContext<T> context) {
        CompiledScript compiled = Scripts.compileOnce(Context.ANALYSIS, script.getLang(), script.getIdOrCode());
        AnalysisPredicateScript.Factory factory = () -> new Predicate(compiled);
        return context.factoryClazz.cast(factory);
    }

    private static final class Predicate extends AnalysisPredicateScript {
        private final Variables variables = new Variables();
        private final Supplier<@Nullable Object> script;

        Predicate(CompiledScript compiled) {
            script = compiled.bind(variables);
        }

        @Override
        public boolean execute(Token token) {
            RequestScope.current().checkCancelled();
            variables.token = new TokenView(token);
            return Boolean.TRUE.equals(script.get());
        }
    }

    private record TokenView(AnalysisPredicateScript.Token token) implements AnalysisToken {
        @Override
        public CharSequence getTerm() {
            return token.getTerm().toString();
        }

        @Override
        public int getPosition() {
            return token.getPosition();
        }

        @Override
        public int getPositionIncrement() {
            return token.getPositionIncrement();
        }

        @Override
        public int getPositionLength() {
            return token.getPositionLength();
        }

        @Override
        public int getStartOffset() {
            return token.getStartOffset();
        }

        @Override
        public int getEndOffset() {
            return token.getEndOffset();
        }

        @Override
        public String getType() {
            return token.getType();
        }

        @Override
        public boolean isKeyword() {
            return token.isKeyword();
        }
    }
}
