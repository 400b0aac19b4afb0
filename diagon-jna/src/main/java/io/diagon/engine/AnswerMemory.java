package io.diagon.engine;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Pays for an answer of the engine. A large one is paid before it is copied to the heap. */
public final class AnswerMemory {

    private static final ScopedValue<AnswerMemory> CURRENT = ScopedValue.newInstance();

    private final LongConsumer account;
    private boolean isPaid;

    private AnswerMemory(LongConsumer account) {
        this.account = account;
    }

    /**
     * Makes one call of an engine on this thread. It must change nothing, because the account may refuse its answer.
     *
     * @param size of an answer that was not paid before
     */
    public static <T> T charge(LongConsumer account, ToLongFunction<T> size, Supplier<T> call) {
        AnswerMemory memory = new AnswerMemory(account);
        T answer = ScopedValue.where(CURRENT, memory).call(call::get);
        if (!memory.isPaid) {
            account.accept(size.applyAsLong(answer));
        }
        return answer;
    }

    /** Called before an answer of this length goes to the heap. */
    static void reserve(long length, LongSupplier heapBytes) {
        if (length >= NativeInput.LARGE_BYTES && CURRENT.isBound()) {
            CURRENT.get().account.accept(heapBytes.getAsLong());
            CURRENT.get().isPaid = true;
        }
    }
}
