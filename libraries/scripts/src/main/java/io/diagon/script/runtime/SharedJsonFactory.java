package io.diagon.script.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;

/**
 * A factory that requests can share. Jackson's own keeps thousands of the names that it has read, however long they
 * are. This one forgets them after some input. A parser without that table would be slower, and know no byte offsets.
 */
public final class SharedJsonFactory extends JsonFactory {
    private static final long serialVersionUID = 1;
    private static final int MAX_INPUT_BYTES = 512 << 10;

    private record Names(JsonFactory factory, AtomicLong inputBytes) {}

    private transient volatile Names names;

    public SharedJsonFactory(JsonFactoryBuilder settings) {
        super(settings);
        names = new Names(settings.build(), new AtomicLong());
    }

    /** The stream has to be in memory, so that it knows its length. */
    @Override
    public JsonParser createParser(ObjectReadContext context, InputStream json) {
        try {
            return factoryFor(json.available()).createParser(context, json);
        } catch (IOException e) {
            throw _wrapIOFailure(e);
        }
    }

    @Override
    public JsonParser createParser(ObjectReadContext context, byte[] json) {
        return createParser(context, json, 0, json.length);
    }

    @Override
    public JsonParser createParser(ObjectReadContext context, byte[] json, int offset, int length) {
        return factoryFor(length).createParser(context, json, offset, length);
    }

    @Override
    public JsonParser createParser(ObjectReadContext context, String json) {
        return factoryFor(json.length()).createParser(context, json);
    }

    private JsonFactory factoryFor(int bytes) {
        Names current = names;
        if (current.inputBytes.addAndGet(bytes) > MAX_INPUT_BYTES) {
            names = new Names(copy(), new AtomicLong());
        }
        return current.factory;
    }
}
