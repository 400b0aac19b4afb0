package io.diagon.script.painless;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.antlr.v4.runtime.Parser;
import org.antlr.v4.runtime.TokenStream;
import org.antlr.v4.runtime.atn.PredictionContextCache;

/** Bounds the static caches of ANTLR, which outlive a request and have no limit of their own. Thread-safe. */
final class ParserCaches {
    /** Allocated by all parses until the caches are emptied. The caches keep about a sixth of it. */
    private static final long MAX_BYTES = 128 << 20;

    private static final AtomicLong BYTES = new AtomicLong();

    private ParserCaches() {}

    static void afterParse(long allocatedBytes) throws ReflectiveOperationException {
        if (BYTES.addAndGet(allocatedBytes) <= MAX_BYTES) {
            return;
        }
        BYTES.set(0);
        Constructor<?> create =
                Class.forName("org.opensearch.painless.antlr.PainlessParser").getDeclaredConstructor(TokenStream.class);
        create.setAccessible(true);
        Parser parser = (Parser) create.newInstance(new Object[1]);
        parser.getInterpreter().clearDFA();
        PredictionContextCache contexts = parser.getInterpreter().getSharedContextCache();
        Field cache = PredictionContextCache.class.getDeclaredField("cache");
        cache.setAccessible(true);
        synchronized (contexts) { // as ANTLR does
            ((Map<?, ?>) cache.get(contexts)).clear();
        }
    }
}
