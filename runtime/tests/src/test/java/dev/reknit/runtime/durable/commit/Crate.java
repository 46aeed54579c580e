package dev.reknit.runtime.durable.commit;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Box;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A durable object with one collection or array of any kind. */
@Checkpointed(name = "crate", keep = 2)
final class Crate {
    private CollectionKind kind = CollectionKind.ARRAY_LIST;
    private Object contents = "nothing";
    private final AtomicLong calls = new AtomicLong();

    /** Names the classes of elements, so that the weaver counts them as state. */
    @Nullable
    Map<CollectionKind.Id, Box> elementTypes;

    CollectionKind.@Nullable Swap keyType;

    @Atomic
    void fill(CollectionKind with, int size) {
        kind = with;
        contents = with.create(size);
    }

    @Atomic
    void atomically(Consumer<Object> change) {
        change.accept(contents);
    }

    /** Is saved by the next checkpoint or journaled call. */
    void checkpointed(Consumer<Object> change) {
        change.accept(contents);
    }

    /** Is replayed by recovery. */
    @Journaled
    void put(int n) {
        kind.put(contents, n);
    }

    /** Is saved as values, because of the atomic counter. */
    @Journaled
    void putAndCount(int n) {
        calls.incrementAndGet();
        kind.put(contents, n);
    }

    @Journaled
    void exchange(int n, boolean fails) {
        kind.exchange(contents, n);
        if (fails) {
            throw new IllegalStateException("roll back");
        }
    }

    Object contents() {
        return contents;
    }

    @Override
    public String toString() {
        return calls + " " + kind.describe(contents);
    }
}
