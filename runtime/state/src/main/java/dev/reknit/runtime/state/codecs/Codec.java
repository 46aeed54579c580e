package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.state.WrittenValues;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Saves the contents of one family of types, and restores them into the same object. Saved contents hold references to
 * other objects, not copies; those objects are saved separately.
 *
 * @param <T> the type whose contents are saved
 * @param <S> the saved contents, which are never modified
 */
public abstract class Codec<T, S> {
    /** Supplies the views for {@link #contentsOf}; null until a store saves a subclass of a collection. */
    public static volatile @Nullable UnaryOperator<Object> withoutOverrides;

    /**
     * Returns the object through which a collection is read and refilled. A subclass that is saved is restored as it is
     * recovered, without its overrides: they could alter contents that are durable already.
     */
    @SuppressWarnings("unchecked") // The view of a collection is a collection, and that of a map is a map.
    static <C> C contentsOf(C collection) {
        UnaryOperator<Object> views = withoutOverrides;
        return views == null ? collection : (C) views.apply(collection);
    }

    /** Saves the contents. An exception means that they cannot be captured. */
    public abstract S read(T object) throws Throwable;

    /**
     * Whether the object has the saved contents: the same objects, in the same order.
     *
     * @param wasRestored whether {@link #write} was called, so that an order that the type does not
     *     promise may differ
     */
    abstract boolean holds(T object, S saved, boolean wasRestored) throws Throwable;

    /** Like {@link #holds}, but does not test whether a hash table still finds its keys. */
    boolean matches(T object, S saved) throws Throwable {
        return holds(object, saved, /* wasRestored= */ true);
    }

    /** Restores the contents, or as much of them as possible if an exception occurs. */
    abstract void write(T object, S saved) throws Throwable;

    /** Rehashes a table in which the hash codes of keys have changed. Returns false if that was unnecessary. */
    boolean rehashIfNeeded(T object) throws Throwable {
        return false;
    }

    /** If this codec saves fields, reports those that have changed, for the hash that checks a replay. */
    void reportReplaced(T object, S saved, WrittenValues to) throws Throwable {}

    /** Enumerates the objects that the contents refer to. */
    public void references(S saved, References to) {}

    /**
     * Returns whether {@link #holds} or {@link #write} depends on the hash codes, order or contents of other objects,
     * which should then be restored first.
     */
    boolean dependsOnOthers() {
        return false;
    }

    /** Receives the objects that saved contents refer to. */
    public interface References {
        /** Returns a receiver that passes on each reference. */
        static References to(Consumer<@Nullable Object> targets) {
            return new References() {
                @Override
                public void field(@Nullable Object target, String name) {
                    targets.accept(target);
                }

                @Override
                public void element(@Nullable Object target, int index) {
                    targets.accept(target);
                }

                @Override
                public void entry(@Nullable Object key, @Nullable Object value) {
                    targets.accept(key);
                    targets.accept(value);
                }
            };
        }

        /** Receives the value of a field. */
        void field(@Nullable Object target, String name);

        /** Receives an element of a sequence. */
        void element(@Nullable Object target, int index);

        /** A key of a map, and its value. */
        void entry(@Nullable Object key, @Nullable Object value);
    }
}
