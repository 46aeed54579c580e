package dev.reknit.runtime.state.codecs;

import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Saves objects whose contents can be copied as one value: counters, dates, bit sets, text, primitive arrays. */
public final class ValueCodec<T, S> extends Codec<T, S> {
    private final Function<T, S> get;
    private final BiPredicate<T, S> isUnchanged;
    private final BiConsumer<T, S> set;

    public ValueCodec(Function<T, S> get, BiPredicate<T, S> isUnchanged, BiConsumer<T, S> set) {
        this.get = get;
        this.isUnchanged = isUnchanged;
        this.set = set;
    }

    /** Creates a codec for a value that defines {@code equals}. The reference in a {@link Slot} is followed. */
    ValueCodec(Function<T, S> get, BiConsumer<T, S> set) {
        this(get, (object, saved) -> get.apply(object).equals(saved), set);
    }

    /** A value that has a reference to another object. */
    interface Slot {
        /** The other object. */
        @Nullable
        Object reference();
    }

    @Override
    public S read(T object) {
        return get.apply(object);
    }

    @Override
    boolean holds(T object, S saved, boolean wasRestored) {
        return isUnchanged.test(object, saved);
    }

    @Override
    void write(T object, S saved) {
        set.accept(object, saved);
    }

    @Override
    public void references(S saved, References to) {
        if (saved instanceof Slot slot) {
            to.element(slot.reference(), 0);
        }
    }
}
