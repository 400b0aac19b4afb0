package io.diagon.script.painless;

import io.diagon.script.sandbox.Sandbox;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.antlr.v4.runtime.BailErrorStrategy;
import org.antlr.v4.runtime.CharStream;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.Lexer;
import org.antlr.v4.runtime.Parser;
import org.antlr.v4.runtime.TokenStream;
import org.antlr.v4.runtime.atn.PredictionContextCache;

/**
 * Bounds the memory and the time of ANTLR, whose lookahead can take gigabytes for a small script. OpenSearch's parser
 * takes only a text, so a trial parses the same text from tokens that count. The trial fills the caches of the parser,
 * which makes the second parse cheap. Used by platform threads.
 */
final class ParseCost {
    /** Allocated by one parse, and by all parses until the caches are emptied. The caches keep about a sixth of it. */
    private static final long MAX_BYTES = 128 << 20;

    private static final AtomicLong BYTES_IN_CACHES = new AtomicLong();

    private ParseCost() {}

    /** @throws IllegalArgumentException if the source costs too much. Its syntax errors are left to the compiler. */
    static void check(String source) throws ReflectiveOperationException {
        long start = Sandbox.allocatedBytes();
        Lexer lexer = (Lexer) constructor("EnhancedPainlessLexer", CharStream.class, String.class)
                .newInstance(CharStreams.fromString(source), "script");
        Parser parser =
                (Parser) constructor("PainlessParser", TokenStream.class).newInstance(new CommonTokenStream(lexer) {
                    @Override
                    public void consume() {
                        if (Sandbox.allocatedBytes() - start > MAX_BYTES) {
                            throw new IllegalStateException("the limit is exceeded");
                        }
                        super.consume();
                    }
                });
        lexer.removeErrorListeners();
        parser.removeErrorListeners();
        parser.setErrorHandler(new BailErrorStrategy());
        Method parse = parser.getClass().getMethod("source");
        parse.setAccessible(true);
        try {
            parse.invoke(parser);
        } catch (InvocationTargetException failed) {
            if (failed.getCause() instanceof StackOverflowError || Sandbox.allocatedBytes() - start > MAX_BYTES) {
                throw new IllegalArgumentException(
                        "the script is too complex to parse; nest its expressions less deeply");
            }
        } finally {
            if (BYTES_IN_CACHES.addAndGet(Sandbox.allocatedBytes() - start) > MAX_BYTES) {
                emptyCaches(parser);
            }
        }
    }

    private static Constructor<?> constructor(String name, Class<?>... parameters) throws ReflectiveOperationException {
        Constructor<?> constructor =
                Class.forName("org.opensearch.painless.antlr." + name).getDeclaredConstructor(parameters);
        constructor.setAccessible(true);
        return constructor;
    }

    private static void emptyCaches(Parser parser) throws ReflectiveOperationException {
        BYTES_IN_CACHES.set(0);
        parser.getInterpreter().clearDFA();
        PredictionContextCache contexts = parser.getInterpreter().getSharedContextCache();
        Field cache = PredictionContextCache.class.getDeclaredField("cache");
        cache.setAccessible(true);
        synchronized (contexts) { // as ANTLR does
            ((Map<?, ?>) cache.get(contexts)).clear();
        }
    }
}
